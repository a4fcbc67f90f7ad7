#include "list_consumer.hpp"

#include "list_scripts.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::redis_streams {

list_consumer::list_consumer(const sdk::context& made, const list_config& with)
    : broker::consumer<std::uint64_t>(made), config_(with.in_route(made)), name_(default_consumer_name(made)),
      keeps_order_(made.requires_order() && with.pending_first), guarantee_(made) {
    if (config_.source_metadata) head_.any("mqb.src.redis_list", config_.stream).any(broker::keys::origin, config_.stream);
}

sdk::promises list_consumer::promise(const list_config& with) {
    sdk::promises all;
    all.acknowledges(sdk::settles::message).keeps_position().redelivers_late();
    return with.pending_first ? all.orders_on_request() : all;
}

void list_consumer::open() {
    broker::reread_secrets(config_);
    commands_ = connection::to_primary(config_, commands_cancellation_);
    waits_ = std::make_unique<connection>(config_, commands_->peer(), waits_cancellation_);
    check_durability(*commands_, config_, guarantee_, host());
    commands_->command({"LLEN", config_.stream});  // fails for a key of another type
    name_keys(':' + config_.stream);
    if (keys_cross_slots()) name_keys(sdk::join('{', config_.stream, '}'));
}

// A cluster hashes only the part of a key that is in braces, and a script's keys must have one slot.
bool list_consumer::keys_cross_slots() {
    commands_->queue({"EVAL", "return 0", "3", config_.stream, readers_key_, pending_key_});
    const auto result = commands_->await_reply();
    return reply_view(result.get()).text().starts_with("CROSSSLOT");
}

void list_consumer::name_keys(std::string_view list_part) {
    readers_key_ = sdk::join("mqb_readers", list_part);
    pending_prefix_ = sdk::join("mqb_pending", list_part, ':', name_, ':');
    pending_key_ = pending_prefix_ + broker::unique_name();
}

void list_consumer::close() noexcept {
    constexpr int timeout_ms = 2000;
    waits_.reset();
    try {
        if (has_entered_ && why_closed() == nullptr) {
            commands_->set_timeout(timeout_ms);
            run_script(list_scripts::leave);
        }
    } catch (const std::exception& error) { host().warning("unacknowledged elements stay pending for the next reader: ", error.what()); }
    commands_.reset();
    returned_.clear();
    acknowledged_.clear();
    wait_deadline_.reset();
    has_entered_ = false;
}

void list_consumer::interrupt() noexcept {
    commands_cancellation_.interrupt();
    waits_cancellation_.interrupt();
}

void list_consumer::try_permissions() { run_script(list_scripts::probe); }

redis_streams::reply list_consumer::run_script(std::string_view body, std::span<const std::string> arguments) {
    const std::string script = sdk::join(list_scripts::prelude, body);
    const std::string_view head = config_.push == list_end::right ? "L" : "R";
    const std::string lease = std::to_string(config_.redelivery_timeout_ms);
    auto result = commands_->command({"EVAL", script, "3", config_.stream, readers_key_, pending_key_, head, lease}, arguments);
    if (result->type == REDIS_REPLY_NIL)
        throw sdk::disconnected(
            "this reader's elements were returned to the list: it was silent for redelivery_timeout, "
            "or another host has the same machine name, state directory and route");
    return result;
}

void list_consumer::enter() {
    run_script(list_scripts::enter, std::span(&pending_prefix_, 1));
    has_entered_ = true;
    awaits_others_ = keeps_order_;
    maintain();
    if (awaits_others_)
        host().info("to keep the order, waiting until other readers acknowledge their elements or redelivery_timeout passes",
                    broker::pending_first_advice);
}

// Returns how many elements are in the list or with other readers.
std::int64_t list_consumer::maintain() {
    const auto result = run_script(list_scripts::maintain);
    const reply_view counts(result.get());
    if (counts[0].integer() == 0) awaits_others_ = false;
    return counts[0].integer() + counts[1].integer();
}

void list_consumer::serve() {
    const std::chrono::milliseconds period(std::min<std::int64_t>(config_.redelivery_timeout_ms / 4, 1000));
    if (has_entered_ && maintained_.is_due(period)) maintain();
}

// Moving an element to where it already is blocks until there is one, and takes nothing.
void list_consumer::begin_wait() {
    constexpr std::chrono::seconds longest{5};
    const auto now = broker::clock::now();
    if (now < next_wait_) return;
    waits_->queue({"BLMOVE", config_.stream, config_.stream, "LEFT", "LEFT", std::to_string(longest.count())});
    waits_->flush();
    wait_deadline_ = now + longest + std::chrono::milliseconds(config_.command_timeout_ms);
}

// A full server refuses BLMOVE. The list is then read at each tick.
void list_consumer::poll_wait() {
    if (!wait_deadline_) return;
    const auto is_overdue = broker::clock::now() > wait_deadline_.value();
    const auto result = waits_->poll_reply();
    if (!result && is_overdue) throw commands_->socket().timed_out();
    if (!result) return;
    wait_deadline_.reset();
    if (result->type == REDIS_REPLY_ERROR) next_wait_ = broker::clock::now() + std::chrono::seconds(1);
}

void list_consumer::take(sdk::batch& to, std::vector<std::uint64_t>& receipts, const sdk::receive_call& call) {
    constexpr std::size_t max_elements = 1024;  // a script blocks the server
    constexpr std::uint64_t max_bytes = 4 << 20;
    if (!has_entered_) enter();
    poll_wait();
    const bool repeats = !returned_.empty();
    if (awaits_others_ || (wait_deadline_ && !repeats && !call.drains())) return;

    std::size_t count = std::min<std::size_t>(call.max_messages(), max_elements);
    if (repeats) count = std::min(count, returned_.size());
    const std::uint64_t bytes = call.max_bytes() == 0 ? max_bytes : std::min(call.max_bytes(), max_bytes);
    std::vector<std::string> arguments{std::to_string(count), std::to_string(bytes), std::to_string(next_number_)};
    auto returned = returned_.begin();
    for (std::size_t i = 0; repeats && i < count; ++i, ++returned) arguments.push_back(std::to_string(*returned));

    const auto result = run_script(list_scripts::take, arguments);
    const reply_view elements(result.get());
    for (std::size_t i = 0; i < elements.size(); ++i) {
        head_.add_to(to, elements[i].text());
        receipts.push_back(repeats ? *returned_.begin() : next_number_++);
        returned_.erase(receipts.back());
    }
    if (elements.size() == 0 && !call.drains()) begin_wait();
}

bool list_consumer::record(const std::uint64_t& of, const sdk::settle_entry& /*entry*/) {
    acknowledged_.push_back(std::to_string(of));
    return true;
}

void list_consumer::flush() {
    if (!acknowledged_.empty()) commands_->command({"HDEL", pending_key_}, acknowledged_);
    acknowledged_.clear();
}

std::optional<std::uint64_t> list_consumer::lag() {
    const auto length = commands_->command({"LLEN", config_.stream});
    return static_cast<std::uint64_t>(length->integer) + returned_.size();
}

}  // namespace mqb::redis_streams
