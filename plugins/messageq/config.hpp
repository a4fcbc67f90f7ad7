// The options of the endpoint messageq.
#pragma once

#include "pams.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/broker/values.hpp>

namespace mqb::messageq {

namespace broker = sdk::broker;

enum class queue_kind : std::int16_t {
    primary = pams::primary_queue,
    secondary = pams::secondary_queue,
    multireader = pams::multireader_queue
};

inline bool is_queue_name(std::string_view name) noexcept {
    return !name.empty() && name.size() <= 255 && std::ranges::all_of(name, [](char c) { return c > ' ' && c <= '~'; });
}

struct config : broker::settings {
    sdk::name_field queue;
    std::optional<std::string> reply_queue;
    queue_kind queue_type;
    int version, message_class, message_type, max_message_bytes, timeout_ms, poll_interval_ms;
    bool persistent, reject_if_missing;
    // Not confirmed by a public source.
    int large_message_marker, correlation_id_offset, select_mode, delivery_mode, undeliverable_action, recoverable_delivery_mode,
        recoverable_undeliverable_action;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("queue", &config::queue)
                .required()
                .not_empty()
                .uri_path()
                .destination()
                .address("name")
                .doc("The queue's name. On an input, it can also be the queue's number. On an output, it can be an address `GROUP.QUEUE` "
                     "or a template."),
            option("queue_type", &config::queue_type)
                .by_default("multireader")
                .value("multireader", queue_kind::multireader)
                .value("secondary", queue_kind::secondary)
                .value("primary", queue_kind::primary)
                .doc("The type of an input's `queue`, or of an output's `reply_queue`."),
            option("reject_if_missing", &config::reject_if_missing)
                .by_default(false)
                .publisher_only()
                .doc("Rejects each message while a fixed `queue` is not defined, instead of failing the route. An association returns it "
                     "to its sender."),
            option("reply_queue", &config::reply_queue)
                .not_empty()
                .publisher_only()
                .doc("The queue that receivers see as the source of the output's messages, and to which they reply."),
            option("version", &config::version)
                .by_default(5)
                .at_least(3)
                .at_most(5)
                .doc("The major version of the MessageQ client library. Large messages need 4. Correlation ids and priorities above 1 need "
                     "5."),
            option("class", &config::message_class)
                .by_default(1)
                .at_least(INT16_MIN)
                .at_most(UINT16_MAX)
                .doc("The MessageQ class with which a message is sent if it lacks the metadata `messageq.class`."),
            option("type", &config::message_type)
                .by_default(1)
                .at_least(INT16_MIN)
                .at_most(INT16_MAX)
                .doc("The MessageQ type with which a message is sent if it lacks the metadata `messageq.type`."),
            option("persistent", &config::persistent)
                .by_default(true)
                .doc("Whether a message without the metadata `persistent` is sent as recoverable."),
            option("max_message_bytes", &config::max_message_bytes)
                .by_default(pams::max_large_message)
                .size()
                .at_least(1)
                .at_most(pams::max_large_message)
                .doc("The maximum size of a message. A larger one is dead-lettered."),
            option("request_timeout", &config::timeout_ms)
                .duration()
                .by_default("5s")
                .at_least(100)
                .doc("The time limit for attaching to MessageQ, for locating a queue, and for putting a message."),
            option("poll_interval", &config::poll_interval_ms)
                .duration()
                .by_default("10ms")
                .at_least(1)
                .at_most(100)
                .consumer_only()
                .doc("How often an empty queue is read again."),
            option("large_message_marker", &config::large_message_marker)
                .by_default(-2)
                .at_least(INT16_MIN)
                .at_most(-1)
                .doc("Unconfirmed: the value of the MessageQ constant PSYM_MSG_LARGE, which marks a large message."),
            option("correlation_id_offset", &config::correlation_id_offset)
                .by_default(sizeof(pams::show_buffer))
                .at_least(sizeof(pams::show_buffer))
                .at_most(1024)
                .doc("Unconfirmed: the offset of the correlation id in MessageQ's show buffer, in bytes."),
            option("select_mode", &config::select_mode)
                .by_default(-3)
                .at_least(INT16_MIN)
                .at_most(INT16_MAX)
                .consumer_only()
                .doc("Unconfirmed: the PSEL mode that selects a queue by its number. The default is PSEL_AQ."),
            option("delivery_mode", &config::delivery_mode)
                .by_default(29)
                .at_least(0)
                .at_most(127)
                .doc("Unconfirmed: the delivery mode of non-recoverable messages. The default is PDEL_MODE_WF_MEM."),
            option("undeliverable_action", &config::undeliverable_action)
                .by_default(5)
                .at_least(0)
                .at_most(127)
                .doc("Unconfirmed: the undeliverable message action (UMA) of non-recoverable messages. The default is PDEL_UMA_DISC."),
            option("recoverable_delivery_mode", &config::recoverable_delivery_mode)
                .by_default(26)
                .at_least(0)
                .at_most(127)
                .doc("Unconfirmed: the delivery mode of recoverable messages. The default is PDEL_MODE_WF_DQF."),
            option("recoverable_undeliverable_action", &config::recoverable_undeliverable_action)
                .by_default(4)
                .at_least(0)
                .at_most(127)
                .doc("Unconfirmed: the undeliverable message action (UMA) of recoverable messages. The default is PDEL_UMA_SAF."));
    }

    void check(std::uint32_t side) const {
        broker::check_name_field("queue", queue, side);
        if (!queue.has_tokens() && !is_queue_name(queue)) throw sdk::bad_config("queue: must be 1 to 255 ASCII characters without blanks");
        if (reply_queue && !is_queue_name(*reply_queue))
            throw sdk::bad_config("reply_queue: must be 1 to 255 ASCII characters without blanks");
        if (reply_queue == queue) throw sdk::bad_config("reply_queue: must differ from queue, or each request would be its own reply");
        constexpr int waiting_modes[] = {25, 26, 27, 28, 29, 40, 42, 44};
        for (const auto& [name, mode] :
             {std::pair{"delivery_mode", delivery_mode}, {"recoverable_delivery_mode", recoverable_delivery_mode}})
            if (std::ranges::count(waiting_modes, mode) == 0)
                throw sdk::bad_config(name, ": must be a PDEL_MODE_WF mode, so that each put is confirmed");
    }

    std::size_t largest_message() const noexcept { return version >= 4 ? pams::max_large_message : pams::max_small_message; }
};

}  // namespace mqb::messageq
