// config: what a route file may say about an ibmmq endpoint.
#pragma once

#include "header_chain.hpp"
#include "support/id_retention.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/plain_headers.hpp>
#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/context.hpp>

namespace mqb::ibmmq {

namespace broker = sdk::broker;

enum class correlation_by { correlation_id, message_id };
enum class reply_correlation_by { report_options, correlation_id };
enum class reply_format_from { request, none };
enum class target_client { mq, jms };
enum class mark_handling { keep, remove };
enum class map_form { xml, json };

struct channel_tls {
    bool required = false, accept_invalid_certs = false;
    std::optional<std::string> cipher_spec, key_repository, key_repository_password, certificate_label, peer_name;

    static constexpr auto options() {
        using self = channel_tls;
        using sdk::option;
        return sdk::options(
            option("required", &self::required).doc("Any `tls` map enables TLS. Write `false` with `ccdt_url`, whose table decides."),
            option("cipher_spec", &self::cipher_spec)
                .not_empty()
                .doc("The cipher specification, which must match the channel's SSLCIPH. The default is ANY_TLS12_OR_HIGHER."),
            option("cert_file", &self::key_repository)
                .alias("key_repository")
                .doc("The path of the key repository, without `.kdb`. The default is the variable MQSSLKEYR."),
            option("cert_password", &self::key_repository_password)
                .alias("key_repository_password")
                .secret()
                .doc("The password of the key repository, from MQ 9.3 on. By default its stash file is used."),
            option("certificate_label", &self::certificate_label).doc("The label of the client certificate in the key repository."),
            option("peer_name", &self::peer_name)
                .doc("The pattern that the server's distinguished name must match. Without it, the name is not checked."),
            option("accept_invalid_certs", &self::accept_invalid_certs)
                .by_default(false)
                .doc("Disables verification of the server's certificate."));
    }
    bool is_on() const noexcept {
        return required || cipher_spec || key_repository || certificate_label || peer_name || accept_invalid_certs;
    }
};

struct config : broker::settings, broker::header_settings {
    std::string url, queue_manager, channel, exit_data;
    sdk::name_field queue;
    std::optional<sdk::name_field> topic, target_queue_manager;
    std::optional<std::string> ccdt_url, subscription, format, reply_queue, reply_queue_manager, exit;
    std::vector<std::string> report;
    channel_tls security;
    correlation_by correlation;
    std::optional<int> ccsid, convert_to;
    std::optional<bool> resume;
    int max_message_bytes, wait_timeout_ms;
    bool bindings, browse, open_exclusive, convert, logical_order, complete_messages, action_reports, disable_status_inq, parse_rfh2;
    bool properties, persistent, segmentation, new_message_id, pass_context, overlap_requests;
    std::optional<std::string> selector, application_name, token;
    map_form map_messages = map_form::xml;
    bool reject_if_missing = false;
    std::string id_retention = support::default_id_retention;
    sdk::json_value convert_option = {};  // in_route() sets `convert` and `manager_converts` from it
    bool manager_converts = false;
    // apply_target() fills these in. While one is not set, the first message that it would change causes a warning.
    std::optional<target_client> readers;
    std::optional<ebcdic_newline> newline;
    std::optional<mark_handling> byte_order_mark;
    std::optional<std::vector<header_kind>> parse_headers;
    std::optional<reply_format_from> reply_format;
    std::optional<reply_correlation_by> reply_correlation;

    static constexpr auto server_options() {
        using sdk::option;
        return sdk::options(
            option("url", &config::url)
                .not_empty()
                .comma_list()
                .uri_authority()
                .address("server")
                .doc("The address of the queue manager, as `host(port)` or `host:port`. Separate several addresses with commas. Needs "
                     "`channel`."),
            option("queue_manager", &config::queue_manager)
                .required()
                .address("scope")
                .doc("The name of the queue manager, or `*GROUP` with a channel table."),
            option("channel", &config::channel).not_empty().doc("The name of a server-connection (SVRCONN) channel."),
            option("ccdt_url", &config::ccdt_url)
                .not_empty()
                .doc("The URL of a client channel definition table (CCDT), used instead of `url` and `channel`."),
            option("bindings", &config::bindings).by_default(false).doc("Connects to a queue manager on this machine, without a channel."),
            option("tls", &config::security)
                .doc("The TLS settings of the channel. Set `key_repository` to the key database, and `peer_name` to the server's "
                     "distinguished name. `cipher_spec`, `key_repository_password`, `certificate_label`, `required` and "
                     "`accept_invalid_certs` are optional."),
            option("application_name", &config::application_name)
                .not_empty()
                .doc("The name under which the queue manager shows the connection, at most 28 bytes. Needs a client of MQ 9.1.2."),
            option("token", &config::token)
                .secret()
                .doc("An authentication token (JWT), used instead of `username` and `password`. Needs MQ 9.3.4."));
    }
    static constexpr auto text_options() {
        using sdk::option;
        return sdk::options(
            option("target", &config::readers)
                .value("mq", target_client::mq)
                .value("jms", target_client::jms)
                .doc("The kind of program that sends or reads the messages. An `ibmmq` output requires it, and otherwise the "
                     "default is `mq`. With `jms`, text is sent as a TextMessage, and the metadata `correlation_id` and `type` are JMS "
                     "fields."),
            option("ebcdic_newline", &config::newline)
                .value("nel", ebcdic_newline::next_line)
                .value("lf", ebcdic_newline::line_feed)
                .doc("Whether the EBCDIC newline 0x15 stands for U+0085 or for a line feed. The default is `nel`, or `lf` "
                     "with `target: jms`."),
            option("byte_order_mark", &config::byte_order_mark)
                .value("keep", mark_handling::keep)
                .value("remove", mark_handling::remove)
                .doc("Whether the byte order mark of received UTF-16 stays in the UTF-8 payload. The default is `keep`, or "
                     "`remove` with `target: jms`."),
            option("parse_headers", &config::parse_headers)
                .value("dlh", header_kind::dlh)
                .value("cih", header_kind::cih)
                .value("iih", header_kind::iih)
                .value("rfh", header_kind::rfh)
                .doc("The MQ headers to remove from the start of a received body and to provide as metadata: MQDLH (dead "
                     "letter), MQCIH (CICS), MQIIH (IMS) and MQRFH."));
    }
    static constexpr auto exit_options() {
        using sdk::option;
        return sdk::options(option("exit", &config::exit)
                                .not_empty()
                                .doc("The name of a plugin whose user exits can change each message that is put or got."),
                            option("exit_data", &config::exit_data).doc("A string that is passed to the user exits."));
    }
    static constexpr auto options() {
        using sdk::option;
        return server_options() +
               sdk::options(
                   option("queue", &config::queue)
                       .not_empty()
                       .uri_path()
                       .destination()
                       .address("name /+#")
                       .doc("The name of the queue, which is required unless `topic` is set. On an output, it can be a template."),
                   option("target_queue_manager", &config::target_queue_manager)
                       .not_empty()
                       .destination()
                       .any_name()
                       .publisher_only()
                       .doc(
                           "The queue manager that hosts `queue`, if it is not the connected one. It can be a template if `queue` is one."),
                   option("topic", &config::topic)
                       .not_empty()
                       .destination("/")
                       .address("name /+#")
                       .warns(
                           R"([{"sides":["consumer"],"without":["group"],"loss":true,"text":"without a group the subscription ends with the connection"}])")
                       .doc("The topic string to publish or subscribe to, used instead of `queue`. On an input, it can contain `#` and "
                            "`+`. On an output, it can be a template."),
                   option("resume", &config::resume)
                       .consumer_only()
                       .doc("Whether the subscription to `topic` is durable, so that the queue manager keeps publications while the input "
                            "is stopped. The default is true, except in `transfer`."),
                   option("group", &config::subscription)
                       .alias("subscription")
                       .not_empty()
                       .consumer_only()
                       .doc("The name of the durable subscription to `topic`. The default is the route's name."),
                   option("selector", &config::selector)
                       .not_empty()
                       .consumer_only()
                       .doc("A message selector, such as `region = 'EU'`. Other messages stay in the queue, and the input reports no lag."),
                   option("reject_if_missing", &config::reject_if_missing)
                       .by_default(false)
                       .publisher_only()
                       .warns(R"([{"is":"true","with":{"topic":"*"},"text":"has no effect with topic"}])")
                       .doc("Rejects each message while `queue` does not exist, instead of failing the route. With an association, the "
                            "message is returned to its sender."),
                   option("max_message_bytes", &config::max_message_bytes)
                       .by_default(4 << 20)
                       .size()
                       .at_least(1)
                       .at_most(100 << 20)
                       .doc("The maximum size of a message. A larger one is dead-lettered."),
                   option("wait_timeout", &config::wait_timeout_ms)
                       .duration()
                       .by_default("1s")
                       .at_least(1)
                       .doc("How long one MQGET call waits on an empty queue. It never waits more than two seconds, because a stop has to "
                            "wait for the call."),
                   option("browse", &config::browse)
                       .by_default(false)
                       .consumer_only()
                       .doc("Reads messages without removing them from the queue."),
                   option("overlap_requests", &config::overlap_requests)
                       .by_default(false)
                       .consumer_only()
                       .doc("Lets the input read further messages while a request waits for its response. Each reply is then sent at once, "
                            "outside the unit of work of its request."),
                   option("open_exclusive", &config::open_exclusive)
                       .by_default(false)
                       .consumer_only()
                       .warns(R"([{"is":"true","with":{"browse":"true"},"text":"has no effect with browse: true"},)"
                              R"({"is":"true","with":{"topic":"*"},"text":"has no effect with topic"}])")
                       .doc("Opens the queue for exclusive input, which keeps the order after a crash. The input waits while another "
                            "connection reads the queue."),
                   option("convert", &config::convert_option)
                       .schema(R"("type":["boolean","string"])")
                       .by_default(true)
                       .doc("Whether received text is converted. `true` converts messages in the format MQSTR to UTF-8. `queue_manager` "
                            "leaves that to MQGMO_CONVERT, which also runs data-conversion exits."),
                   option("convert_to", &config::convert_to)
                       .at_least(1)
                       .consumer_only()
                       .doc("The code page (CCSID) to which received text is converted, instead of UTF-8."),
                   option("parse_rfh2", &config::parse_rfh2)
                       .by_default(true)
                       .doc("Turns MQRFH2 headers at the start of a received body into metadata."),
                   option("map_messages", &config::map_messages)
                       .by_default("xml")
                       .value("xml", map_form::xml)
                       .value("json", map_form::json)
                       .doc("The payload of a received JMS MapMessage: IBM's XML or a JSON object."),
                   option("logical_order", &config::logical_order)
                       .by_default(false)
                       .consumer_only()
                       .doc("Reads a message group only when it is complete, in its logical order and as one batch."),
                   option("complete_messages", &config::complete_messages)
                       .by_default(false)
                       .consumer_only()
                       .doc("Reassembles segmented messages."),
                   option("action_reports", &config::action_reports)
                       .by_default(false)
                       .consumer_only()
                       .doc("Sends the positive and negative action reports (PAN and NAN) that a received message asks for."),
                   option("format", &config::format)
                       .doc("The MQMD format of the messages that are put, such as `MQSTR` for text. The metadata `ibmmq.format` overrides "
                            "it. Without it, `reply_format` and `target` decide."),
                   option("reply_format", &config::reply_format)
                       .value("request", reply_format_from::request)
                       .value("none", reply_format_from::none)
                       .doc("The MQMD format of a reply that has none of its own. With `request`, the reply is MQSTR if its request was. "
                            "The default is `request`."),
                   option("reply_correlation", &config::reply_correlation)
                       .value("report_options", reply_correlation_by::report_options)
                       .value("correlation_id", reply_correlation_by::correlation_id)
                       .consumer_only()
                       .doc("The correlation id of replies. By default the request's report options decide. `correlation_id`, the "
                            "default with `target: jms`, returns the request's correlation id if it has one, and otherwise its MsgId."),
                   option("ccsid", &config::ccsid)
                       .at_least(1)
                       .doc("The code page (CCSID) to which UTF-8 text is converted before it is put. It implies the format MQSTR. A "
                            "message that cannot be converted is dead-lettered, except for a JMS BytesMessage."),
                   option("properties", &config::properties)
                       .by_default(true)
                       .doc("Sends metadata as message properties, which older programs see as an MQRFH2 header."),
                   option("persistent", &config::persistent)
                       .by_default(true)
                       .publisher_only()
                       .doc("Whether the messages are persistent. A message's metadata `persistent` overrides it."),
                   option("segmentation", &config::segmentation)
                       .by_default(false)
                       .publisher_only()
                       .doc("Lets the queue manager segment a message that is too long for the queue."),
                   option("new_message_id", &config::new_message_id)
                       .by_default(false)
                       .publisher_only()
                       .doc("Lets the queue manager generate each MsgId instead of carrying the message id in it."),
                   option("pass_context", &config::pass_context)
                       .by_default(false)
                       .publisher_only()
                       .doc("Sets the context of each message (user, application and put time) from its metadata. Needs the authority "
                            "`+setall`."),
                   option("report", &config::report)
                       .publisher_only()
                       .doc("The report messages to request for each message, which go to `reply_queue`: any of `coa`, `cod`, "
                            "`expiration`, `exception`, `pan`, `nan`."),
                   option("reply_queue", &config::reply_queue)
                       .publisher_only()
                       .doc("The queue for responses and reports. With `request_reply` the default is a temporary queue from "
                            "SYSTEM.DEFAULT.MODEL.QUEUE."),
                   option("reply_queue_manager", &config::reply_queue_manager)
                       .publisher_only()
                       .doc("The queue manager of `reply_queue`, as remote queue managers know it. The default is the connected one."),
                   option("correlation", &config::correlation)
                       .by_default("correlation_id")
                       .value("correlation_id", correlation_by::correlation_id)
                       .value("message_id", correlation_by::message_id)
                       .publisher_only()
                       .doc("With `request_reply`, the field of the request that the service returns as the CorrelId of its response.")) +
               text_options() + exit_options() +
               sdk::options(option("disable_status_inq", &config::disable_status_inq)
                                .by_default(false)
                                .doc("Makes no MQINQ calls. The input then reports no lag and uses no backout queue."),
                            support::id_retention_option(&config::id_retention)) +
               login_options() + source_options() + request_options() + header_options();
    }

    // All throw bad_config.
    void check(std::uint32_t side) const;
    void check_settings(std::uint32_t side) const;  // the part of check() that also applies to ibmmq_rpc
    config in_route(const sdk::context& made) const;
    void check_token() const;
    std::string connection_name() const;
    int report_options() const;

    // Returns a copy with the defaults that follow from `target`.
    config apply_target(std::uint32_t side) const;
    void warn_of_unused_options(sdk::host_ref host) const;  // of an output
    bool targets_jms() const noexcept { return readers == target_client::jms; }
    ebcdic_newline newline_rule(bool follows_jms) const noexcept {
        return newline.value_or(follows_jms ? ebcdic_newline::line_feed : ebcdic_newline::next_line);
    }
    int received_ccsid() const noexcept { return convert_to.value_or(ccsid_utf8); }
    std::string target() const { return topic ? "topic " + *topic : "queue " + queue; }
    // IBM MQ cannot mark browsed messages together with the options for groups and segments.
    bool marks_browsed() const noexcept { return browse && !logical_order && !complete_messages; }
};

}  // namespace mqb::ibmmq
