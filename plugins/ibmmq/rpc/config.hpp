// The options of the endpoint ibmmq_rpc.
#pragma once

#include "../config.hpp"
#include "../field.hpp"

namespace mqb::ibmmq::rpc {

enum class payload_kind : std::uint8_t { text, xml, bytes };
enum class field_type : std::uint8_t { text, integer };
enum class length_unit : std::uint8_t { characters, bytes };

struct text_field {
    std::string name;
    std::uint32_t length;
    field_type type = field_type::text;

    bool is_integer() const noexcept { return type == field_type::integer; }

    static constexpr auto options() {
        return sdk::options(
            sdk::option("name", &text_field::name).required().not_empty().doc("The name of the parameter."),
            sdk::option("length", &text_field::length).required().at_least(1).at_most(largest_message).doc("Its width in `length_unit`."),
            sdk::option("type", &text_field::type)
                .by_default("text")
                .value("text", field_type::text)
                .value("integer", field_type::integer)
                .doc("Text has trailing blanks, and an integer has leading zeros."));
    }
};

// The base holds the connection options. Its other members are set by in_route().
struct config : ibmmq::config {
    std::optional<std::string> input_queue, output_queue, xml_root;
    payload_kind payload;
    std::vector<text_field> fields;
    std::optional<length_unit> unit;
    std::optional<std::int32_t> unformatted_ccsid;
    std::vector<std::string> reply_queues;
    std::optional<std::uint32_t> max_waiting;
    std::uint32_t call_timeout_ms, max_wait_ms, conversation_timeout_ms, max_conversations, max_connections;
    bool replies_on_connection;

    static constexpr auto options() {
        using sdk::option;
        constexpr std::string_view widest_window = "10000";  // above the largest limits, so that they decide
        return server_options() +
               sdk::options(
                   option("output_queue", &config::output_queue)
                       .templated_send_window("256")
                       .doc("The queue that `send` and `call` write."),
                   option("input_queue", &config::input_queue)
                       .templated_send_window("256")
                       .doc("The queue that `receive` reads, and the reply queue of `call`."),
                   option("reply_queues", &config::reply_queues)
                       .doc("The queues that `reply` may write: names, or prefixes that end with `*`."),
                   option("payload", &config::payload)
                       .by_default("text")
                       .value("text", payload_kind::text)
                       .value("xml", payload_kind::xml)
                       .value("bytes", payload_kind::bytes)
                       .doc("How parameters map to the body of a message."),
                   option("fields", &config::fields).doc("The fixed-width layout of a `text` payload: a list of `{name, length, type}`."),
                   option("length_unit", &config::unit)
                       .value("characters", length_unit::characters)
                       .value("bytes", length_unit::bytes)
                       .doc("What the lengths of `fields` count. The default is bytes, or characters with `byte_order_mark: keep`."),
                   option("xml_root", &config::xml_root)
                       .not_empty()
                       .doc("The root element of an `xml` payload that is sent. The default is `message`."),
                   option("ccsid", &config::ccsid)
                       .at_least(1)
                       .doc("The code page of a text or XML payload that is sent. The default is the queue manager's for text, and UTF-8 "
                            "for XML."),
                   option("unformatted_ccsid", &config::unformatted_ccsid)
                       .at_least(1)
                       .doc("The code page of a received message that has no format and no byte order mark. The default is that of its XML "
                            "declaration, or else its CCSID."),
                   option("persistent", &config::persistent).by_default(true).doc("The persistence of sent messages."),
                   option("max_message_bytes", &config::max_message_bytes)
                       .by_default(4 << 20)
                       .size()
                       .at_least(1)
                       .at_most(largest_message)
                       .doc("The maximum size of a message that is sent."),
                   option("replies_on_connection", &config::replies_on_connection)
                       .by_default(false)
                       .doc("Answers requests without `reply_to`. Set it for a `websocket`, `zeromq` or `memory` input; `http` does not "
                            "need it."),
                   option("request_timeout", &config::call_timeout_ms)
                       .duration()
                       .by_default("10s")
                       .at_least(1)
                       .doc("How long `call` waits for its reply if it has no `wait_ms`."),
                   option("max_wait", &config::max_wait_ms)
                       .duration()
                       .by_default("25s")
                       .doc("The largest `wait_ms`. Keep it below the request timeout of the route's input."),
                   option("conversation_timeout", &config::conversation_timeout_ms)
                       .duration()
                       .by_default("1m")
                       .at_least(1)
                       .doc("A conversation without a call for this long is backed out."),
                   option("max_conversations", &config::max_conversations)
                       .by_default(64)
                       .at_most(4096)
                       .templated_send_window(widest_window)
                       .doc("The maximum number of open conversations. Each has a connection and a thread."),
                   option("max_waiting", &config::max_waiting)
                       .at_least(1)
                       .at_most(8192)
                       .templated_send_window(widest_window)
                       .doc("The maximum number of `receive` and `call` requests that wait. Keep it below the concurrency limit of the "
                            "route's input."),
                   option("max_connections", &config::max_connections)
                       .by_default(16)
                       .at_least(1)
                       .at_most(4096)
                       .templated_send_window(widest_window)
                       .doc("The maximum number of connections for calls outside conversations. Further calls wait. If all of them wait "
                            "for messages, one more serves the other calls.")) +
               text_options() + exit_options() + login_options();
    }

    bool counts_bytes() const noexcept {
        return unit ? unit == length_unit::bytes : !fields.empty() && byte_order_mark != mark_handling::keep;
    }

    // Both throw bad_config.
    void check(std::uint32_t side) const;
    config in_route(const sdk::context& made) const;
};

}  // namespace mqb::ibmmq::rpc
