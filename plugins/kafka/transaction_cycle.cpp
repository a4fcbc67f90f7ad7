#include "transaction_cycle.hpp"

#include <fstream>

namespace mqb::kafka {

namespace {

// A call that takes longer is resumed in the next turn, so that a stop or a rebalance is seen.
constexpr int step_ms = 250;
constexpr std::chrono::seconds abort_patience{2};
constexpr const char* id_file = "transactional_id";

std::string id_with(const config& settings, std::string_view own_part) {
    return sdk::join("mqbridge-", settings.group.value_or(""), '-', own_part);
}

using kafka_error = broker::owned<rd_kafka_error_t, rd_kafka_error_destroy>;

[[noreturn]] void fail(const kafka_error& error, std::string_view id, transaction& shared) {
    const std::string_view text = rd_kafka_error_string(error.get());
    switch (rd_kafka_error_code(error.get())) {
        case RD_KAFKA_RESP_ERR_TRANSACTIONAL_ID_AUTHORIZATION_FAILED:
            throw sdk::bad_config(
                "exactly_once: ", text, "; the user needs Write on the transactional id \"", id,
                "\"; unless you have set transactional_id, grant the prefix mqbridge-GROUP-, because the rest can change");
        case RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED: throw shared.topic_denied(text);
        case RD_KAFKA_RESP_ERR_INVALID_TRANSACTION_TIMEOUT: throw sdk::bad_config("transaction_timeout: ", text);
        case RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED:
        case RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED:
        case RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE: throw sdk::bad_config("exactly_once: ", text);
        default: throw sdk::disconnected("the transaction is aborted: ", text);
    }
}

// False: the call can be resumed.
bool is_complete(rd_kafka_error_t* result, std::string_view id, transaction& shared) {
    const kafka_error error(result);
    if (error && !rd_kafka_error_is_retriable(error.get())) fail(error, id, shared);
    return !error;
}

}  // namespace

transaction_cycle::transaction_cycle(const sdk::context& made, const config& with)
    : host_(made.host()), config_(with), directory_(made.directory()), transaction_(transaction::of_route(made.transaction())),
      id_(with.transactional_id.value_or("")) {}

// With the id of its predecessor, a restarted host aborts the open transaction at once instead of waiting for the timeout.
const std::string& transaction_cycle::transactional_id() {
    if (!id_.empty()) return id_;
    std::string own;
    if (!directory_.empty() && std::ifstream(directory_ / id_file) >> own) return id_ = id_with(config_, own);
    create_transactional_id();
    return id_;
}

void transaction_cycle::create_transactional_id() {
    const std::string own = broker::unique_name();
    std::error_code ignored;
    if (!directory_.empty()) std::filesystem::create_directories(directory_, ignored);
    if (directory_.empty() || !(std::ofstream(directory_ / id_file) << own << std::endl))
        host_.info("the transactional id is not saved, so a restart after a crash waits for transaction_timeout");
    id_ = id_with(config_, own);
}

// An abort writes a marker to each partition, and its id is unusable until all have one. The old transaction has never begun to commit,
// and the group fences offsets, so another id is safe.
void transaction_cycle::leave_unfinished_abort() {
    if (config_.transactional_id || !transaction_->take_obstructed_abort()) return transaction_->report_unfinished_abort();
    transaction_->withdraw_report();
    transaction_->close();
    create_transactional_id();
    host_.info("the brokers cannot finish the abort yet, so the route continues with the transactional id \"", id_, '"');
    open_producer();
}

void transaction_cycle::open(const client& consumer, const broker::doorbell& bell) {
    consumer_ = &consumer;
    bell_ = &bell;
    member_.clear();
    open_producer();
}

void transaction_cycle::open_producer() {
    transaction_->open(host_, config_, consumer_->cluster_id(), transactional_id(), *bell_);
    transaction_->watch_partitions(host_, directory_.native());
    stage_ = stage::initialising;
    initialising_since_.reset();
}

void transaction_cycle::mute() noexcept {
    is_muted_ = true;
    transaction_->mute();
}

void transaction_cycle::close() noexcept {
    transaction_->close();
    if (began_ && !is_muted_) host_.count("transactions_aborted", 1);
    const bool was_slow = began_ && broker::clock::now() - *began_ > config_.transaction_timeout() * 3 / 4;
    size_.note_abort(was_slow || transaction_->has_rejection());
    stage_ = stage::closed;
    began_.reset();
    offsets_.reset();
}

bool transaction_cycle::start() {
    if (stage_ != stage::initialising) return true;
    if (batches_ != 0) return false;
    if (!initialising_since_) initialising_since_ = broker::clock::now();
    if (is_complete(rd_kafka_init_transactions(transaction_->producer(), step_ms), id_, *transaction_)) {
        begin();
        return true;
    }
    transaction_->serve();
    const auto waited = broker::clock::now() - *initialising_since_;
    if (waited >= abort_patience) leave_unfinished_abort();
    if (waited < config_.transaction_timeout()) return false;
    throw sdk::disconnected(
        "no transaction coordinator answered within transaction_timeout; a cluster with fewer than three brokers "
        "needs a lower transaction.state.log.replication.factor and transaction.state.log.min.isr");
}

std::string transaction_cycle::member_id() const {
    char* const id = rd_kafka_memberid(consumer_->get());
    std::string copy = id ? id : "";
    rd_kafka_mem_free(consumer_->get(), id);
    return copy;
}

// The broker fences offsets by member id and generation. It cannot if the client has dropped its id, or has rejoined under a new one.
void transaction_cycle::check_member(bool has_partitions) {
    const std::string now = member_id();
    if (has_partitions && (now.empty() || now != member_ || rd_kafka_assignment_lost(consumer_->get()) != 0))
        throw sdk::disconnected("the transaction is aborted: the consumer group has removed this member");
    member_ = now;
}

void transaction_cycle::begin() {
    transaction_->begin();
    has_suspects_ = transaction_->has_suspects();
    last_held_ = transaction_->last_held();
    stage_ = stage::collecting;
}

// A transaction ends with a refused record, so that the search for the next one cannot abort it and repeat its dead letter.
// The same holds for a message that may be skipped.
void transaction_cycle::record_given(const sdk::message_id& id) {
    size_.add_record();
    const std::string_view bytes = sdk::view(sdk::byte_view(id));
    if (size_.is_full() || bytes == last_held_ || (has_suspects_ && transaction_->is_refused(bytes))) stop_collecting();
}

void transaction_cycle::batch_given() {
    ++batches_;
    if (transaction_->has_suspects()) stop_collecting();  // they are sent one by one, which must fit in the timeout
    if (!began_) began_ = broker::clock::now();
}

void transaction_cycle::send_offsets() {
    const broker::owned<rd_kafka_consumer_group_metadata_t, rd_kafka_consumer_group_metadata_destroy> group(
        rd_kafka_consumer_group_metadata(consumer_->get()));
    check_member(true);
    // Not resumed after a timeout: the first request could still arrive, in a later transaction.
    if (const kafka_error error{
            rd_kafka_send_offsets_to_transaction(transaction_->producer(), offsets_.get(), group.get(), config_.connect_timeout_ms)})
        fail(error, id_, *transaction_);
}

bool transaction_cycle::advance(assignment& partitions, bool is_due) {
    const bool is_confirmed = transaction_->serve() && stage_ == stage::confirming;
    if (stage_ == stage::initialising || is_committed(partitions)) return false;
    if (!began_) began_ = broker::clock::now();
    const auto age = broker::clock::now() - *began_;
    if (age > config_.transaction_timeout() && batches_ != 0 && transaction_->has_held_message())
        throw sdk::disconnected("the transaction is aborted: a message could not be written within transaction_timeout");
    if (age > config_.transaction_timeout())
        throw sdk::disconnected(
            "the transaction is aborted: ", batches_ != 0 ? "the route did not finish its messages" : "the brokers did not confirm it",
            " within transaction_timeout", batches_ != 0 ? "; raise that if this continues. The next transaction takes fewer records" : "");
    if (stage_ == stage::collecting && (is_due || age >= config_.transaction_interval())) stage_ = stage::settling;
    if (stage_ == stage::settling && batches_ == 0) {
        transaction_->require_finished_trials();
        offsets_ = partitions.uncommitted();
        if (offsets_) send_offsets();
        stage_ = transaction_->serve() ? stage::committing : stage::confirming;
    }
    if (is_confirmed) stage_ = stage::committing;
    if (stage_ != stage::committing || !is_complete(rd_kafka_commit_transaction(transaction_->producer(), step_ms), id_, *transaction_))
        return false;
    transaction_->committed();
    size_.note_commit(age, config_.transaction_timeout());
    if (offsets_) partitions.set_committed(*offsets_);
    began_.reset();
    if (!is_muted_) host_.count("transactions_committed", 1);
    if (transaction_->has_too_many_topics()) {
        transaction_->close();
        open_producer();
    } else {
        begin();
    }
    return true;
}

}  // namespace mqb::kafka
