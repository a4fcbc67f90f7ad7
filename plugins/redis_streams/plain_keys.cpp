#include "plain_keys.hpp"

namespace mqb::redis_streams {

namespace {

void queue_plain_command(connection& redis, const sdk::store_entry& entry) {
    if (entry.condition() != MQB_ALWAYS || entry.verb() == MQB_RENEW || entry.verb() == MQB_SCAN)
        throw sdk::bad_config("a store with `plain` has no versions and suits only `cache`; remove that option");
    if (entry.verb() == MQB_GET) return redis.queue({"GET", entry.key()});
    if (entry.verb() == MQB_DELETE) return redis.queue({"DEL", entry.key()});
    if (entry.expiry_ns() == 0) return redis.queue({"SET", entry.key(), sdk::view(entry.value())});
    redis.queue({"SET", entry.key(), sdk::view(entry.value()), "PX", std::to_string((entry.expiry_ns() - 1) / 1'000'000 + 1)});
}

void report_plain_reply(const sdk::store_entry& entry, reply_view result) {
    constexpr std::uint64_t version = 1;
    constexpr std::size_t max_value_bytes = 1 << 20;
    if (result.is(REDIS_REPLY_ERROR) && !result.text().starts_with("WRONGTYPE")) throw failure_of(result.text());
    if (result.is(REDIS_REPLY_ERROR) || result.text().size() > max_value_bytes) return entry.conflict(version);
    if (result.is(REDIS_REPLY_NIL) || (entry.verb() == MQB_DELETE && result.integer() == 0)) return entry.absent();
    if (entry.verb() == MQB_GET) entry.found(entry.key(), sdk::borrowed(result.text()), version);
    entry.ok(entry.verb() == MQB_DELETE ? 0 : version);
}

}  // namespace

void apply_to_plain_keys(connection& redis, const sdk::apply_call& call) {
    constexpr std::uint32_t max_pipelined = 256;
    for (std::uint32_t first = 0; first < call.size(); first += max_pipelined) {
        const std::uint32_t end = std::min(first + max_pipelined, call.size());
        for (std::uint32_t i = first; i < end; ++i) queue_plain_command(redis, call[i]);
        redis.flush();
        for (std::uint32_t i = first; i < end; ++i) {
            const reply result = redis.await_reply();
            report_plain_reply(call[i], reply_view(result.get()));
        }
    }
}

}  // namespace mqb::redis_streams
