// The options of the window middleware.
#pragma once

#include "event_time.hpp"
#include "layout.hpp"

#include <mqb/sdk/option.hpp>

namespace mqb::windowing {

enum class policy { fail, drop };
enum class id_basis : std::uint8_t { ids, payloads, result };
enum class drain_policy { automatic, close, keep };

struct config {
    std::int64_t size_ms = 0;
    std::optional<sdk::name_field> time;
    time_unit unit = time_unit::automatic;
    std::vector<std::string> group_by;
    sdk::name_field key;
    sdk::json_value fields;
    std::string start_field;
    std::string end_field;
    sdk::child_field store;
    bool in_memory = false;
    std::int64_t allowed_lateness_ms = 0;
    std::int64_t max_future_ms = 0;
    std::int64_t idle_timeout_ms = 0;
    std::optional<std::uint32_t> partitions;
    std::int64_t partition_timeout_ms = 0;
    policy on_late = policy::fail;
    policy on_error = policy::fail;
    policy on_rejected = policy::fail;
    std::optional<id_basis> result_id;
    drain_policy on_drain = drain_policy::automatic;
    std::uint64_t max_bytes = 0;
    sdk::name_field id;
    std::uint32_t max_ids = 0;

    static constexpr auto policy_option(std::string_view name, policy config::*member) {
        return sdk::option(name, member).by_default("fail").value("fail", policy::fail).value("drop", policy::drop);
    }

    static constexpr auto duration_option(std::string_view name, std::int64_t config::*member, double min_ms) {
        return sdk::option(name, member).duration().at_least(min_ms).at_most(3650 * 86'400'000.0);
    }

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            duration_option("size", &config::size_ms, 1)
                .required()
                .doc("The length of a window, such as `500ms`, `10s`, `1m`, `1h` or `1d`."),
            option("time", &config::time)
                .doc("The time that assigns an event to a window, as a payload field or a template such as `${metadata:timestamp}`. Its "
                     "value is an RFC 3339 time, or a number of `time_unit` since 1970. If unset, the time of arrival is used."),
            option("time_unit", &config::unit)
                .by_default("auto")
                .value("auto", time_unit::automatic)
                .value("s", time_unit::seconds)
                .value("ms", time_unit::milliseconds)
                .value("us", time_unit::microseconds)
                .value("ns", time_unit::nanoseconds)
                .doc("The unit of a numeric `time`. `auto` infers it from the magnitude, which works for times from 1974 on."),
            option("group_by", &config::group_by)
                .doc("The payload fields to group by, as dotted paths. Each combination of their values has its own windows. A result has "
                     "each value under the last name of its path."),
            option("key", &config::key).doc("A template to group by, such as `${metadata:key}`. A result has its text in the field `key`."),
            option("fields", &config::fields)
                .required()
                .schema(R"("type":"object","additionalProperties":{"type":"string"})")
                .doc("Maps each field of the result to the function that computes it, such as `total: sum(amount)`."),
            option("start_field", &config::start_field)
                .by_default("start")
                .doc("The result field for the start of the window. An empty name omits it."),
            option("end_field", &config::end_field)
                .by_default("")
                .doc("The result field for the end of the window, which is exclusive. An empty name omits it."),
            option("store", &config::store)
                .child_store()
                .warns(R"([{"durable":true,"text":"this store loses the windows at a restart; use a directory, or in_memory: true"}])")
                .doc("The store in which open windows survive a restart: a directory path or a store URL. Required unless `in_memory` is "
                     "set."),
            option("in_memory", &config::in_memory)
                .by_default(false)
                .warns(R"([{"is":"true","loss":true,"text":"open windows are lost when the route stops; set `store` to keep them"}])")
                .doc("Keeps the open windows only in memory. A crash then loses them, which makes the route at most once."),
            duration_option("allowed_lateness", &config::allowed_lateness_ms, 0)
                .by_default("0s")
                .doc("How long a window stays open after its end, in event time."),
            duration_option("max_future", &config::max_future_ms, 0)
                .by_default("1h")
                .doc("How far an event's time may be ahead of the host's clock. An event that is further ahead is an error."),
            duration_option("idle_timeout", &config::idle_timeout_ms, 0)
                .by_default("1m")
                .doc("After this time without events, the clock closes the windows that are due. `0s` turns this off."),
            option("partitions", &config::partitions)
                .at_least(1)
                .doc("The number of partitions of the source, or 1 for a file. Once that many partitions have delivered an event, the step "
                     "waits for no others before it closes a window."),
            duration_option("partition_timeout", &config::partition_timeout_ms, 1)
                .by_default("30s")
                .doc("How long the step waits for a partition that delivers no events, before it closes windows without that partition."),
            policy_option("on_late", &config::on_late)
                .doc("What happens to an event whose window has closed. `fail` applies the route's error policy, and `drop` discards and "
                     "counts it."),
            policy_option("on_error", &config::on_error)
                .doc("What happens to an event that cannot be aggregated. `fail` applies the route's error policy, and `drop` discards and "
                     "counts it."),
            policy_option("on_rejected", &config::on_rejected)
                .doc("What happens to a result that a later step or the output rejects. `fail` keeps it in the store and fails the route, "
                     "and `drop` discards and counts it."),
            option("on_drain", &config::on_drain)
                .by_default("auto")
                .value("auto", drain_policy::automatic)
                .value("close", drain_policy::close)
                .value("keep", drain_policy::keep)
                .doc("What happens to the open windows when the input ends or is drained. `close` sends their results, and `keep` leaves "
                     "them in the store for the next run. `auto` keeps a stored window that has not ended by the host's clock, and closes "
                     "the others."),
            option("max_bytes", &config::max_bytes)
                .size()
                .by_default("64 MiB")
                .at_least(1024)
                .doc("The maximum total size of the open windows. An event that would exceed it is an error."),
            option("id", &config::id)
                .doc("A template that identifies an event, such as `${payload:event_id}`, so that a redelivered event is not counted "
                     "twice. Set it if the source has no stable ids. The default is the message id."),
            option("result_id", &config::result_id)
                .value("ids", id_basis::ids)
                .value("payloads", id_basis::payloads)
                .value("result", id_basis::result)
                .doc("What the message id of a result is derived from. `ids` includes the ids of its events, `payloads` includes their "
                     "payloads, and `result` uses only the result. The default depends on the input."),
            option("max_ids", &config::max_ids)
                .by_default(100'000)
                .at_least(1)
                .at_most(100'000'000)
                .warns(R"([{"limit":true,"text":"window detects an event with a repeated id among the last {} ids"}])")
                .doc("The number of recent message ids that are kept, so that a redelivered event is not counted twice."));
    }

    void check(std::uint32_t side) const;
    // Throws bad_config.
    layout parse_layout() const;
};

}  // namespace mqb::windowing
