// config: what a route file may say about an ibmmq endpoint.
#pragma once

#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/context.hpp>

namespace mqb::ibmmq {

namespace broker = sdk::broker;

enum class correlation_by { correlation_id, message_id };

struct channel_tls {
    bool required = false, accept_invalid_certs = false;
    std::optional<std::string> cipher_spec, key_repository, key_repository_password, certificate_label, peer_name;

    static constexpr auto options() {
        using self = channel_tls;
        using sdk::option;
        return sdk::options(
            option("required", &self::required).by_default(false).doc("Turns TLS on. So does any of the others."),
            option("cipher_spec", &self::cipher_spec).not_empty().doc("Has to fit SSLCIPH of the channel. Unset: ANY_TLS12_OR_HIGHER."),
            option("cert_file", &self::key_repository).alias("key_repository").doc("The key repository, without `.kdb`. Unset: MQSSLKEYR."),
            option("cert_password", &self::key_repository_password)
                .alias("key_repository_password")
                .secret()
                .doc("Its password, from MQ 9.3 on. Unset: its stash file."),
            option("certificate_label", &self::certificate_label).doc("Of the certificate of this client in it."),
            option("peer_name", &self::peer_name).doc("What the distinguished name of the server has to match."),
            option("accept_invalid_certs", &self::accept_invalid_certs).by_default(false).doc("The server is not verified."));
    }
    bool is_on() const noexcept {
        return required || cipher_spec || key_repository || certificate_label || peer_name || accept_invalid_certs;
    }
};

struct config : broker::settings {
    std::string url, queue_manager, channel, queue, exit_data;
    std::optional<std::string> ccdt_url, topic, subscription, format, reply_queue, reply_queue_manager, exit;
    std::vector<std::string> report;
    channel_tls security;
    correlation_by correlation;
    std::optional<int> ccsid;
    int max_message_size, wait_timeout_ms, internal_buffer_size;
    bool bindings, browse, convert, logical_order, complete_messages, action_reports, disable_status_inq;
    bool properties, persistent, segmentation, new_message_id, pass_context;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
                   option("url", &config::url)
                       .not_empty()
                       .uri_authority()
                       .doc("`host(port)` or `host:port`; several with commas. Needs `channel`."),
                   option("queue_manager", &config::queue_manager).required().doc("Its name; `*GROUP` with a channel table."),
                   option("channel", &config::channel).not_empty().doc("Of the type SVRCONN."),
                   option("ccdt_url", &config::ccdt_url).not_empty().doc("A channel table, in the place of `url` and `channel`."),
                   option("bindings", &config::bindings).by_default(false).doc("A queue manager on this machine, in the place of both."),
                   option("tls", &config::security)
                       .doc("`required`, `cipher_spec`, `key_repository`, `key_repository_password`, `certificate_label`, `peer_name`, "
                            "`accept_invalid_certs`."),
                   option("queue", &config::queue).not_empty().uri_path().doc("Unset: the name of the route."),
                   option("topic", &config::topic).not_empty().doc("A topic string, in the place of a queue. An input takes `#` and `+`."),
                   option("subscription", &config::subscription)
                       .not_empty()
                       .consumer_only()
                       .doc("The name of a durable one. Unset: it ends with the connection."),
                   option("max_message_size", &config::max_message_size)
                       .by_default(4 << 20)
                       .size()
                       .at_least(1)
                       .at_most(100 << 20)
                       .doc("A longer message is a dead letter."),
                   option("wait_timeout_ms", &config::wait_timeout_ms)
                       .by_default(1000)
                       .at_least(1)
                       .doc("Of one MQGET on an empty queue, at most 2000: a stop waits for it."),
                   option("browse", &config::browse).by_default(false).consumer_only().doc("Leaves the messages in the queue."),
                   option("convert", &config::convert).by_default(true).doc("What is got in the format MQSTR becomes UTF-8."),
                   option("logical_order", &config::logical_order)
                       .by_default(false)
                       .consumer_only()
                       .doc("Groups come when they are whole, in their order, each as one batch."),
                   option("complete_messages", &config::complete_messages)
                       .by_default(false)
                       .consumer_only()
                       .doc("Segments are put together."),
                   option("action_reports", &config::action_reports)
                       .by_default(false)
                       .consumer_only()
                       .doc("Sends the PAN and NAN reports that a message asks for."),
                   option("format", &config::format)
                       .doc("Of what is put without `ibmmq.format`, such as `MQSTR`. Unset: none; a reply has that of its question."),
                   option("ccsid", &config::ccsid)
                       .at_least(1)
                       .doc("The code page into which MQSTR in UTF-8 is converted before it is put."),
                   option("properties", &config::properties)
                       .by_default(true)
                       .doc("Metadata are put as properties, which older programs see as an MQRFH2."),
                   option("persistent", &config::persistent)
                       .by_default(true)
                       .publisher_only()
                       .doc("Of a message without the metadata `persistent`."),
                   option("segmentation", &config::segmentation)
                       .by_default(false)
                       .publisher_only()
                       .doc("The queue manager may cut a message that is too long for the queue."),
                   option("new_message_id", &config::new_message_id)
                       .by_default(false)
                       .publisher_only()
                       .doc("The queue manager makes each MsgId, and the id does not travel."),
                   option("pass_context", &config::pass_context)
                       .by_default(false)
                       .publisher_only()
                       .doc("User, application and put time are those of the metadata. Needs `+setall`."),
                   option("report", &config::report)
                       .publisher_only()
                       .doc("Reports to `reply_queue`: any of `coa`, `cod`, `expiration`, `exception`, `pan`, `nan`."),
                   option("reply_queue", &config::reply_queue)
                       .publisher_only()
                       .doc("For answers and reports. Unset with `request_reply`: one made of SYSTEM.DEFAULT.MODEL.QUEUE."),
                   option("reply_queue_manager", &config::reply_queue_manager)
                       .publisher_only()
                       .doc("As others know it. Unset: the own one."),
                   option("correlation", &config::correlation)
                       .by_default("correlation_id")
                       .value("correlation_id", correlation_by::correlation_id)
                       .value("message_id", correlation_by::message_id)
                       .publisher_only()
                       .doc("What of its question an answer has as CorrelId."),
                   option("exit", &config::exit).not_empty().doc("The name of a plugin with user exits."),
                   option("exit_data", &config::exit_data).doc("A text for it."),
                   option("disable_status_inq", &config::disable_status_inq)
                       .by_default(false)
                       .doc("No MQINQ: no lag, and no backout queue."),
                   option("internal_buffer_size", &config::internal_buffer_size)
                       .by_default(100)
                       .doc("Accepted for files of others: nothing is buffered.")) +
               login_options() + source_options() + request_options();
    }

    // All throw bad_config.
    void check(std::uint32_t side) const;
    config in_route(const sdk::context& made) const;
    std::string connection_name() const;
    int report_options() const;

    std::string target() const { return topic ? "topic " + *topic : "queue " + queue; }
};

}  // namespace mqb::ibmmq
