// config: what a route file may say about a nats endpoint.
#pragma once

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/broker/start_position.hpp>
#include <mqb/sdk/broker/url.hpp>
#include <mqb/sdk/context.hpp>

#include <nats/nats.h>

namespace mqb::nats {

namespace broker = sdk::broker;

struct config : broker::settings {
    std::string url, deliver_policy;
    sdk::name_field subject;
    std::optional<std::string> stream, durable, start, token, credentials_file, nkey, nkey_seed_file;
    std::vector<std::string> stream_subjects;
    bool no_jetstream, subscriber_mode, deduplicate, shared, tls_handshake_first, stream_timestamp;
    std::int64_t stream_max_messages, stream_max_bytes;
    int prefetch_count, ack_wait_ms, stream_replicas;

    static constexpr auto options() {
        using sdk::option;
        constexpr std::string_view needs_jetstream = R"([{"with":{"no_jetstream":"true"},"text":"has no effect with no_jetstream: true"}])";
        return sdk::options(
                   option("url", &config::url)
                       .required()
                       .not_empty()
                       .uri_driver()
                       .address("server")
                       .doc("`nats://host:port` or `tls://host:port`. Separate several servers with commas."),
                   option("subject", &config::subject)
                       .not_empty()
                       .or_list()
                       .destination(".*>")
                       .uri_path()
                       .address("name .*>")
                       .doc("The subject; the default is the route's name. An output takes a template. An input takes one subject or a "
                            "list, with `*` and `>`."),
                   option("stream", &config::stream)
                       .doc("The JetStream stream, which is created if it does not exist. An input needs one. With `no_jetstream` it names "
                            "the queue group."),
                   option("no_jetstream", &config::no_jetstream)
                       .by_default(false)
                       .warns(
                           R"([{"is":"true","without":["request_reply"],"loss":true,"text":"core NATS neither stores nor acknowledges messages"}])")
                       .doc("Uses core NATS, which is at most once."),
                   option("subscriber_mode", &config::subscriber_mode)
                       .by_default(false)
                       .consumer_only()
                       .doc("Receives every message without a durable consumer or queue group, and stores no position."),
                   option("durable", &config::durable)
                       .consumer_only()
                       .doc("The durable consumer, which competing inputs share. The default is derived from the stream and the subject."),
                   option("start", &config::start)
                       .consumer_only()
                       .warns(needs_jetstream)
                       .doc("Where a new consumer starts: `earliest`, `latest`, a stream sequence or an RFC 3339 time."),
                   option("deliver_policy", &config::deliver_policy)
                       .by_default("all")
                       .value("all")
                       .value("last")
                       .value("new")
                       .value("last_per_subject")
                       .consumer_only()
                       .warns(needs_jetstream)
                       .doc("Where a new consumer starts, in JetStream's terms. It is an alternative to `start`."),
                   option("stream_timestamp", &config::stream_timestamp)
                       .by_default(false)
                       .consumer_only()
                       .warns(needs_jetstream)
                       .doc("Sets the metadata `timestamp` to the time at which the stream stored the message, unless the message has that "
                            "header."),
                   option("prefetch_count", &config::prefetch_count)
                       .by_default(10000)
                       .at_least(1)
                       .consumer_only()
                       .warns(needs_jetstream)
                       .doc("The `max_ack_pending` of a new consumer."),
                   option("ack_wait_ms", &config::ack_wait_ms)
                       .by_default(30000)
                       .at_least(500)
                       .consumer_only()
                       .doc("The `ack_wait` of a new consumer: how long after a crash unacknowledged messages are redelivered."),
                   option("deduplicate", &config::deduplicate)
                       .by_default(false)
                       .publisher_only()
                       .doc("Sets `Nats-Msg-Id` from the message id and the subject, unless the message has that header."),
                   option("stream_subjects", &config::stream_subjects)
                       .warns(needs_jetstream)
                       .doc("The subjects of a new stream. The default is `STREAM.>` if `subject` begins that way or is a template, and "
                            "otherwise `subject`."),
                   option("stream_replicas", &config::stream_replicas)
                       .by_default(1)
                       .at_least(1)
                       .at_most(5)
                       .warns(needs_jetstream)
                       .doc("The number of replicas of a new stream."),
                   option("stream_max_messages", &config::stream_max_messages)
                       .by_default(1'000'000)
                       .doc("How many messages a new stream keeps before it drops the oldest. -1 means no limit."),
                   option("stream_max_bytes", &config::stream_max_bytes)
                       .by_default(1 << 30)
                       .doc("How many bytes a new stream keeps before it drops the oldest messages. -1 means no limit."),
                   option("token", &config::token).secret().doc("An authentication token, used instead of a user name and password."),
                   option("credentials_file", &config::credentials_file).doc("A `.creds` file with a user JWT and its seed."),
                   option("nkey", &config::nkey).doc("The public NKey of a user."),
                   option("nkey_seed_file", &config::nkey_seed_file).doc("The file that holds the seed of `nkey`."),
                   option("tls_handshake_first", &config::tls_handshake_first)
                       .by_default(false)
                       .doc("Starts TLS before the server's greeting, for servers with `handshake_first`. Needs nats.c 3.9."),
                   option("shared", &config::shared)
                       .by_default(true)
                       .without_effect()
                       .doc("Accepted for compatibility with mq-bridge and has no effect. Each endpoint uses its own connection.")) +
               settings::options();
    }

    // All throw bad_config.
    void check(std::uint32_t side) const;
    std::vector<broker::url> servers() const;
    // With the defaults that depend on the route; warns of risks.
    config in_route(const sdk::context& made) const;
    // The name that JetStream has for where a new consumer starts.
    std::string start_policy() const;
};

bool is_subject(std::string_view text, bool takes_wildcards);
// Whether some subject matches both patterns.
bool overlap(std::string_view first, std::string_view second);
// Whether `outer` matches every subject that `inner` matches.
bool covers(std::string_view outer, std::string_view inner);
broker::url parse_server(std::string_view url);

}  // namespace mqb::nats
