// config: what a route file may say about a nats endpoint.
#pragma once

#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/broker/url.hpp>
#include <mqb/sdk/context.hpp>

#include <nats/nats.h>

namespace mqb::nats {

namespace broker = sdk::broker;

struct config : broker::settings {
    std::string url, subject;
    std::optional<std::string> stream, durable, token, credentials_file, nkey, nkey_seed_file;
    bool no_jetstream, subscriber_mode, deduplicate, shared;
    std::int64_t stream_max_messages, stream_max_bytes;
    jsDeliverPolicy deliver_policy;
    int prefetch_count, ack_wait_ms;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
                   option("url", &config::url)
                       .required()
                       .not_empty()
                       .uri_driver()
                       .doc("`nats://host:port` or `tls://host:port`; several with commas."),
                   option("subject", &config::subject)
                       .not_empty()
                       .uri_path()
                       .doc("Unset: the name of the route. An input takes `*` and `>`."),
                   option("stream", &config::stream)
                       .doc("Of JetStream; created if it is missing. An input needs it. Without JetStream it names the queue group."),
                   option("no_jetstream", &config::no_jetstream).by_default(false).doc("Core NATS, which is at most once."),
                   option("subscriber_mode", &config::subscriber_mode)
                       .by_default(false)
                       .consumer_only()
                       .doc("Gets everything, and keeps no position: no durable, no queue group."),
                   option("durable", &config::durable)
                       .consumer_only()
                       .doc("The consumer that competing inputs share. Unset: a name of stream and subject."),
                   option("deliver_policy", &config::deliver_policy)
                       .by_default("all")
                       .value("all", js_DeliverAll)
                       .value("last", js_DeliverLast)
                       .value("new", js_DeliverNew)
                       .value("last_per_subject", js_DeliverLastPerSubject)
                       .consumer_only()
                       .doc("Where a new consumer begins."),
                   option("prefetch_count", &config::prefetch_count)
                       .by_default(10000)
                       .at_least(1)
                       .consumer_only()
                       .doc("`max_ack_pending` of a new consumer."),
                   option("ack_wait_ms", &config::ack_wait_ms)
                       .by_default(30000)
                       .at_least(500)
                       .consumer_only()
                       .doc("Of a new consumer: when the messages of an input that has died come again."),
                   option("deduplicate", &config::deduplicate)
                       .by_default(false)
                       .publisher_only()
                       .doc("Id and subject are the `Nats-Msg-Id` of a message that has none."),
                   option("stream_max_messages", &config::stream_max_messages)
                       .by_default(1'000'000)
                       .doc("Of a new stream; beyond it the oldest are dropped. -1: no limit."),
                   option("stream_max_bytes", &config::stream_max_bytes).by_default(1 << 30).doc("The same in bytes."),
                   option("token", &config::token).secret().doc("In the place of user and password."),
                   option("credentials_file", &config::credentials_file).doc("A `.creds` file with JWT and seed."),
                   option("nkey", &config::nkey).doc("The public key of a user."),
                   option("nkey_seed_file", &config::nkey_seed_file).doc("The file with its seed."),
                   option("shared", &config::shared)
                       .by_default(true)
                       .doc("Accepted for files of others: each endpoint has a connection of its own.")) +
               settings::options();
    }

    // All throw bad_config.
    void check(std::uint32_t side) const;
    std::vector<broker::url> servers() const;
    // With the defaults that depend on the route; warns of risks.
    config in_route(const sdk::context& made) const;
};

bool is_subject(std::string_view text, bool takes_wildcards);

}  // namespace mqb::nats
