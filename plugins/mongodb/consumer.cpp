#include "consumer.hpp"

#include "capture.hpp"
#include "collection_limits.hpp"
#include "queue.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::mongodb {

consumer::consumer(const sdk::context& made, const config& with)
    : broker::consumer<receipt>(made), config_(with.in_route(made)),
      reports_limits_(made.requires_at_least_once() && with.reading() == mode::queue) {
    if (config_.reading() == mode::queue)
        source_ = std::make_unique<queue>(made, config_);
    else
        source_ = std::make_unique<capture>(made, config_);
}

sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.stable_identity().takes(MQB_REPLY).takes(MQB_REPLY_MORE);
    if (with.reading() == mode::queue) {
        all.acknowledges(sdk::settles::message).keeps_position().redelivers_late();
        return with.pending_first ? all.orders_on_request() : all;
    }
    all.acknowledges(sdk::settles::prefix);
    if (with.reading() == mode::snapshot) all.finite();
    return with.group ? all.keeps_position() : with.reading() == mode::capture_new ? all.clear(MQB_ACKNOWLEDGES) : all;
}

sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() != sdk::checkpoint_control::name) return broker::consumer<receipt>::control(call);
    return checkpoints_.start(call, [this](const sdk::checkpoint_request& request) { return source_->handle_checkpoint(request); });
}

// Its cursors hold the client for good, which would starve a pool that is shared.
void consumer::open() {
    broker::reread_secrets(config_);
    client_.emplace(pool::of(config_.url, config_, false), config_.database).reach();
    const std::optional<std::string> type = has_looked_for_source_ ? std::nullopt : client_->type_of(config_.collection);
    const bool is_capture = config_.reading() == mode::capture_all || config_.reading() == mode::capture_new;
    if (is_capture && type == "timeseries")
        throw sdk::bad_config("cannot capture the changes of ", config_.name(), ": a time-series collection has no change stream");
    const bool is_missing = type == "";
    if (is_missing) try_query();  // a collection is also not listed for a user who may not read it
    source_->open(*client_);
    if (is_missing) report_missing_source();
    if (reports_limits_ && !has_looked_for_source_) report_collection_limits(host(), *client_, config_, config_.collection);
    has_looked_for_source_ = true;
}

// The index of a queue creates its collection.
void consumer::report_missing_source() {
    const std::string collection = "the collection " + broker::quoted(config_.name());
    if (!client_->lacks_collection(config_.collection)) {
        if (config_.reading() == mode::queue) report_created(sdk::join("the collection '", config_.name(), '\''));
        return;
    }
    host().warn(sdk::join(client_->lacks_database() ? "the database " + broker::quoted(config_.database) : collection,
                          " does not exist, so ",
                          config_.reading() == mode::snapshot ? "there is nothing to read" : "the input waits for its first document",
                          "; check the options database and collection"));
}

// The server parses the filter and checks the privilege, but reads no document.
void consumer::try_query() try {
    const document nothing{{"_id", document{{"$in", document::array()}}}};
    client_->find(config_.collection, {{"$and", document::array({filter_of(config_), nothing})}}).next();
} catch (const server_error& failed) {
    if (failed.answer != sdk::status::rejected) throw;
    throw sdk::bad_config("cannot read ", config_.name(), ": ", failed.what());
}

void consumer::try_permissions() {
    source_->try_permissions();
    try_query();
}

// A query that the server refuses will be refused again.
void consumer::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) try {
    hurry(source_->take(to, receipts, call));
} catch (const server_error& failed) {
    if (failed.answer != sdk::status::rejected) throw;
    throw sdk::bad_config("cannot read ", config_.name(), ": ", failed.what());
}

// Who can ask must not be able to write into any collection of the database.
void consumer::reply(const receipt&, sdk::message_view question, sdk::message_view answer) {
    const std::string to = broker::reply_address(question);
    if (!is_collection_name(to) || !to.ends_with("replies") || to == config_.collection)
        throw sdk::rejected("its reply_to names no collection that ends with \"replies\"");
    const auto address = broker::addressing::of_answer_to(question);
    const value stored = writer_.of(answer, &address);
    if (to != reply_collection_ || replies_.get()->len + stored.bytes().size() > 4 << 20) write_replies();
    reply_collection_ = to;
    replies_.push(stored);
}

// Replies may come in a call each. They are gathered for a moment, but are written before any question is settled.
void consumer::serve() {
    constexpr std::chrono::milliseconds moment{10};
    if (replies_.is_empty() || gathered_.is_due(moment)) write_replies(), gathered_.restart();
    if (!replies_.is_empty()) hurry(moment);
    source_->serve();
}

void consumer::flush() {
    if (!recorded_.empty()) write_replies();
    for (const receipt one : std::exchange(recorded_, {}))
        if (source_->has(one)) source_->record(one);
    source_->flush();
}

void consumer::write_replies() {
    try {
        if (!replies_.is_empty()) client_->write({{"insert", reply_collection_}, {"documents", replies_}, {"ordered", false}});
    } catch (const sdk::failure& failed) {
        if (failed.answer == sdk::status::disconnected) throw;
        drop_reply(failed.what());
    }
    replies_.clear();
}

}  // namespace mqb::mongodb
