#include "publisher.hpp"

#include "aws/service.hpp"
#include "formats/naming/rolling_period.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::object_store {

// Held messages count against the route's max_in_flight_bytes. Half of it leaves room for the next object while one is written.
publisher::publisher(const sdk::context& made, const config& with)
    : ordered_publisher(made, with), config_(with), keeps_order_(made.requires_ordered_retry()),
      route_tag_(aws::sha256_hex(made.route()).substr(0, 8)),
      max_age_(formats::duration_of(with.rolling ? with.rolling->every : "").value_or(std::chrono::milliseconds{})),
      max_bytes_(with.rolling ? with.rolling->max_bytes : 16 << 20),
      max_held_bytes_(made.byte_budget() == 0 ? UINT64_MAX : made.byte_budget() / 2), writer_(made.host(), with),
      uses_positions_(with.names_by_position() || (with.name_by == "auto" && !with.idempotency)) {
    state_.drains = made.drains();
    with.warn_of_risks(host(), "the object store", false);
}

sdk::promises publisher::promise(const config& with) {
    sdk::promises all = broker::publisher::promise(with);
    if (!with.key_prefix.has_tokens()) all.orders_on_request();  // a lane then has one open object at a time
    return with.names_by_position() ? all.idempotent() : all;
}

sdk::status publisher::send(sdk::send_call& call) {
    if (!call.flushes() || !config_.rolling) return broker::publisher::send(call);
    return hand_over(call, [this](sdk::operation<sdk::send_call>& taken) {
        flushes_.push_back(std::move(taken));
        if (why_closed() != nullptr) complete_flushes();
    });
}

// The sends that were held report their own outcomes.
void publisher::complete_flushes() noexcept {
    for (sdk::operation<sdk::send_call>& one : flushes_) one.complete(sdk::status::done);
    flushes_.clear();
}

void publisher::open() {
    begin_connection();
    broker::reread_secrets(config_);
    bucket_ = open_bucket(host(), config_, location("url", config_.url), state_);
    bucket_->check_reachable();
}

void publisher::close() noexcept {
    complete_flushes();
    bucket_.reset();
    objects_.clear();
    partitions_.clear();
    held_bytes_ = 0;
}

void publisher::try_permissions() {
    bucket_->check_writable();
    if (config_.names_by_position()) bucket_->list("part-", "", "");
}

void publisher::set_prefix(sdk::message_view message) {
    stem_ = prefix_.of(message);
    if (prefix_.is_templated() && !is_key_prefix(stem_)) prefix_.reject(key_prefix_rule);
    if (!stem_.empty() && !stem_.ends_with('/')) stem_ += '/';
}

// A file can be replaced under the same name, and its records have no time that would show it, so `auto` does not trust their positions.
std::optional<formats::source_position> publisher::position_of(sdk::message_view message) {
    if (!uses_positions_) return {};
    const std::optional<formats::source_position> at = positions_.look(message.metadata());
    if (!config_.names_by_position()) return at && at->source.starts_with("kafka-") && !prefix_.is_templated() ? at : std::nullopt;
    if (!at) throw sdk::bad_config("name_by: source_position needs a file or Kafka input with source_metadata: true, and no `split`");
    return at;
}

// Extends `stem_` to that of the partition, unless `auto` gives up naming by position.
bool publisher::is_stored(const formats::source_position& at, sdk::message_view message) {
    constexpr std::size_t max_partitions = 10'000, partition_digits = 10;
    const std::size_t prefix_size = stem_.size();
    const std::string partition = std::to_string(at.partition);
    stem_.append("part-")
        .append(at.source)
        .append(1, '-')
        .append(route_tag_)
        .append(1, '-')
        .append(partition_digits - std::min(partition.size(), partition_digits), '0')
        .append(partition) += '-';
    if (partitions_.size() >= max_partitions && !partitions_.contains(stem_)) {
        write_all();
        partitions_.clear();
    }
    written_ranges& ranges = partitions_.try_emplace(stem_, stem_).first->second;
    const bool has_gap = ranges.skips_to(at.number);
    if (const auto open = objects_.find(stem_); open != objects_.end() && !ranges.is_next(at.number)) write(open);
    const auto stamp = message.metadata().get(broker::keys::timestamp);
    const auto created = stamp ? broker::time_of(*stamp) : std::nullopt;
    bool is_known = false, may_list = true;
    try {
        is_known = ranges.contains(*bucket_, at.number, created ? created->ms() : 0);
    } catch (const aws::service_error& error) {
        if (!error.is_access_denied() || config_.names_by_position()) throw;
        may_list = false;
    }
    if (is_known) {
        if (const auto open = objects_.find(stem_); open != objects_.end()) write(open);
        return true;
    }
    if ((has_gap || !may_list) && !config_.names_by_position()) {
        host().info(may_list ? "the source positions have gaps" : "the bucket may not be listed",
                    ", so objects are named by write time from now on");
        uses_positions_ = false;
        stem_.resize(prefix_size);
    }
    return false;
}

bool publisher::publish(broker::ticket number, sdk::message_view message) {
    constexpr std::size_t max_open_objects = 256, bytes_per_message = 128;
    if (keeps_order_) require_no_gap();
    set_prefix(message);
    const std::optional<formats::source_position> at = position_of(message);
    if (at && is_stored(*at, message)) {
        if (!std::exchange(has_reported_duplicate_, true))
            host().warn(sdk::join("messages whose positions are already in ", bucket_->url_of(stem_),
                                  "… are counted as duplicates and not written again"));
        return confirmed(number, MQB_DUPLICATE), true;
    }
    if (objects_.size() >= max_open_objects && !objects_.contains(stem_)) write_all();
    const auto open = objects_.try_emplace(stem_).first;
    open_object& object = open->second;
    try {
        writer_.append(message, object.text);
    } catch (const sdk::failure&) {
        if (object.tickets.empty() || object.first_position) write(open);  // a range must not cover the rejected message
        throw;
    }
    if (object.tickets.empty() && at && uses_positions_) object.first_position = at->number;
    object.tickets.push_back(number);
    const std::size_t bytes = message.payload().size() + message.metadata().raw().size + bytes_per_message;
    object.held_bytes += bytes;
    held_bytes_ += bytes;
    const bool is_full = object.text.bytes.size() >= max_bytes_ || object.tickets.size() >= written_ranges::max_records;
    if (is_full) write(open);
    if (held_bytes_ >= max_held_bytes_) write_all();
    return true;
}

void publisher::flush() {
    if (!flushes_.empty()) write_all();
    complete_flushes();
    const auto now = broker::clock::now();
    for (auto at = objects_.begin(); at != objects_.end();) {
        const auto object = at++;
        if (now - object->second.opened_at >= max_age_) write(object);
    }
}

void publisher::write_all() {
    while (!objects_.empty()) write(objects_.begin());
}

void publisher::write(object_map::iterator object) {
    auto taken = objects_.extract(object);
    open_object& done = taken.mapped();
    held_bytes_ -= done.held_bytes;
    if (done.tickets.empty()) return;
    const auto content = std::make_shared<const std::string>(writer_.pack(std::move(done.text.bytes)));
    const std::string key = done.first_position ? written_ranges(taken.key())
                                                      .key_for(*done.first_position, *done.first_position + done.tickets.size() - 1,
                                                               *content, writer_.extension())
                                                : taken.key() + writer_.name_by_time();
    try {
        bucket_->put(key, content);
        for (const broker::ticket number : done.tickets) confirmed(number);
    } catch (const sdk::failure& failed) {
        if (failed.answer != sdk::status::rejected) throw;
        for (const broker::ticket number : done.tickets) refused(number, failed.what());
    }
}

}  // namespace mqb::object_store
