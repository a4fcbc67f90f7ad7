// config: what a route file may say about a nats endpoint.
#pragma once

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/pending_first.hpp>
#include <mqb/sdk/broker/plain_headers.hpp>
#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/broker/start_position.hpp>
#include <mqb/sdk/broker/url.hpp>
#include <mqb/sdk/context.hpp>

#include <nats/nats.h>

namespace mqb::nats {

namespace broker = sdk::broker;

enum class reply_subject_policy { association, always, never };

struct config : broker::settings, broker::header_settings {
    std::string url, deliver_policy, stream_retention, inbox_prefix;
    sdk::name_field subject;
    std::optional<std::string> stream, durable, start, token, credentials_file, nkey, nkey_seed_file, domain, api_prefix;
    std::optional<reply_subject_policy> reply_subject;
    std::vector<std::string> stream_subjects;
    bool jetstream, resume, deduplicate, tls_handshake_first, pipeline_ordered, pending_first;
    bool browse = false, keeps_unmatched = false;
    std::int64_t stream_max_messages, stream_max_bytes;
    int max_in_flight, ack_wait_ms, stream_replicas;

    static constexpr auto options() {
        using sdk::option;
        constexpr std::string_view needs_jetstream = R"([{"with":{"jetstream":"false"},"text":"has no effect with jetstream: false"}])";
        constexpr std::string_view unused_by_core_input =
            R"([{"sides":["consumer"],"with":{"jetstream":"false"},"text":"has no effect with jetstream: false"}])";
        return sdk::options(
                   option("url", &config::url)
                       .comma_list()
                       .required()
                       .not_empty()
                       .uri_driver()
                       .address("server")
                       .doc("The server, as `nats://host:port` or `tls://host:port`. It can be a list of servers."),
                   option("subject", &config::subject)
                       .required()
                       .not_empty()
                       .or_list()
                       .destination(".*>")
                       .uri_path()
                       .address("name .*>")
                       .doc("The subject. On an input, it can be a list, and can contain `*` and `>`. On an output, it can be a "
                            "template."),
                   option("stream", &config::stream)
                       .doc("The JetStream stream, which is created if it does not exist. It is required on a JetStream input. With "
                            "`jetstream: false`, it names the input's queue group instead. An output without it writes to whichever stream "
                            "stores the subject."),
                   option("domain", &config::domain)
                       .warns(unused_by_core_input)
                       .doc("The JetStream domain of the stream, such as that of the hub behind a leaf node. The default is the domain of "
                            "the connected server."),
                   option("api_prefix", &config::api_prefix)
                       .warns(unused_by_core_input)
                       .doc("For a stream of another account: the subject under which this account imports that account's `$JS.API`."),
                   option("inbox_prefix", &config::inbox_prefix)
                       .by_default("_INBOX")
                       .doc("The prefix of the inbox subjects on which the endpoint receives responses and pulled messages. Change it if "
                            "the user may subscribe only to its own inboxes."),
                   option("jetstream", &config::jetstream)
                       .by_default(true)
                       .warns(
                           R"([{"is":"false","without":["request_reply"],"loss":true,"text":"core NATS neither stores nor acknowledges messages"}])")
                       .doc("Whether the endpoint uses JetStream. With `false`, it uses core NATS, which is at most once. If the route's "
                            "source is durable, accept that with `require: [at_most_once]`."),
                   option("reply_subject", &config::reply_subject)
                       .value("association", reply_subject_policy::association)
                       .value("always", reply_subject_policy::always)
                       .value("never", reply_subject_policy::never)
                       .publisher_only()
                       .warns(R"([{"without":["jetstream"],"text":"has no effect without jetstream: false"},)"
                              R"({"with":{"request_reply":"true"},"text":"has no effect with request_reply: true"}])")
                       .doc("When a core NATS output uses the metadata `reply_to` as the message's reply subject, besides sending it as a "
                            "header. The default is `association`, which does so only for the requests of an association."),
                   option("resume", &config::resume)
                       .by_default(true)
                       .consumer_only()
                       .doc("Whether the input keeps its position in a durable consumer, or with core NATS joins a queue group. With "
                            "`false`, it saves no position, and shares no messages with other inputs."),
                   option("browse", &config::browse)
                       .by_default(false)
                       .consumer_only()
                       .doc("Reads a stream without leaving anything on the server: it creates no stream, and deletes its temporary "
                            "consumer when it stops. It needs `resume: false`, and a stream that keeps acknowledged messages."),
                   option("keeps_unmatched", &config::keeps_unmatched)
                       .by_default(false)
                       .consumer_only()
                       .doc("Set by the host for a `transfer` with a filter. The input then refuses a stream that removes acknowledged "
                            "messages. A route file may not contain it."),
                   option("group", &config::durable)
                       .alias("durable")
                       .consumer_only()
                       .doc("The name of the durable consumer, which keeps the input's position. Inputs with the same name share the "
                            "messages."),
                   option("start", &config::start)
                       .consumer_only()
                       .warns(needs_jetstream)
                       .doc("Where the input starts if its consumer does not exist yet: `earliest`, `latest`, a stream sequence or an RFC "
                            "3339 time."),
                   option("deliver_policy", &config::deliver_policy)
                       .by_default("all")
                       .value("all")
                       .value("last")
                       .value("new")
                       .value("last_per_subject")
                       .consumer_only()
                       .warns(needs_jetstream)
                       .doc("The JetStream deliver policy of a consumer that the input creates. Use either this or `start`."),
                   option("max_in_flight", &config::max_in_flight)
                       .by_default(10000)
                       .at_least(1)
                       .consumer_only()
                       .warns(needs_jetstream)
                       .doc("The maximum number of unacknowledged messages. It becomes the `max_ack_pending` of a consumer that the input "
                            "creates."),
                   option("ack_wait", &config::ack_wait_ms)
                       .duration()
                       .by_default(30000)
                       .at_least(500)
                       .consumer_only()
                       .doc("How long the server waits after a crash before it redelivers unacknowledged messages. It applies to a "
                            "consumer that the input creates."),
                   broker::pending_first_option(&config::pending_first).warns(needs_jetstream),
                   option("deduplicate", &config::deduplicate)
                       .by_default(false)
                       .publisher_only()
                       .doc("Lets JetStream discard a message that is sent again within the stream's duplicate window. It sets "
                            "`Nats-Msg-Id` from the message id and the subject, unless the message has that header."),
                   option("pipeline_ordered", &config::pipeline_ordered)
                       .by_default(false)
                       .publisher_only()
                       .warns(R"([{"without":["stream"],"text":"has no effect without stream"},)"
                              R"({"with":{"jetstream":"false"},"text":"has no effect with jetstream: false"},)"
                              R"({"with":{"request_reply":"true"},"text":"has no effect with request_reply: true"}])")
                       .doc("In an ordered route, keeps many messages in flight instead of waiting for each confirmation. Each message is "
                            "then stored with the headers `Nats-Msg-Id` and `Nats-Expected-Last-Msg-Id`."),
                   option("stream_retention", &config::stream_retention)
                       .by_default("limits")
                       .value("limits")
                       .value("work_queue")
                       .warns(R"([{"without":["stream"],"text":"has no effect without stream"},)"
                              R"({"with":{"jetstream":"false"},"text":"has no effect with jetstream: false"}])")
                       .doc("The retention policy of a stream that the endpoint creates. With `limits`, it keeps acknowledged "
                            "messages, and drops its oldest ones at `stream_max_messages` or `stream_max_bytes`. A `work_queue` removes "
                            "each message when it is acknowledged, and refuses writes at those limits."),
                   option("stream_subjects", &config::stream_subjects)
                       .warns(needs_jetstream)
                       .doc("The subjects of a stream that the endpoint creates. The default is `STREAM.>` if `subject` begins that way, "
                            "and otherwise `subject`. A template gives its fixed beginning, such as `shop.>`, or else `STREAM.>`."),
                   option("stream_replicas", &config::stream_replicas)
                       .by_default(1)
                       .at_least(1)
                       .at_most(5)
                       .warns(needs_jetstream)
                       .doc("The number of replicas of a stream that the endpoint creates."),
                   option("stream_max_messages", &config::stream_max_messages)
                       .by_default(-1)
                       .warns(
                           R"([{"limit":true,"above":0,"with":{"stream":"*"},"without":["jetstream","request_reply","stream_retention"],)"
                           R"("text":"a stream that the route creates keeps {} messages and then drops the oldest messages, read or not; )"
                           R"(stream_retention: work_queue refuses writes instead"},)"
                           R"({"limit":true,"above":0,"with":{"stream_retention":"limits"},)"
                           R"("text":"a stream that the route creates keeps {} messages and then drops the oldest messages, read or not"},)"
                           R"({"limit":true,"above":0,"with":{"stream_retention":"work_queue"},)"
                           R"("text":"a stream that the route creates refuses writes while it holds {} messages"}])")
                       .doc("The maximum number of messages in a stream that the endpoint creates. -1 means no limit."),
                   option("stream_max_bytes", &config::stream_max_bytes)
                       .by_default(-1)
                       .warns(
                           R"([{"limit":true,"above":0,"with":{"stream":"*"},"without":["jetstream","request_reply","stream_retention"],)"
                           R"("text":"a stream that the route creates keeps {} bytes and then drops the oldest messages, read or not; )"
                           R"(stream_retention: work_queue refuses writes instead"},)"
                           R"({"limit":true,"above":0,"with":{"stream_retention":"limits"},)"
                           R"("text":"a stream that the route creates keeps {} bytes and then drops the oldest messages, read or not"},)"
                           R"({"limit":true,"above":0,"with":{"stream_retention":"work_queue"},)"
                           R"("text":"a stream that the route creates refuses writes while it holds {} bytes"}])")
                       .doc("The maximum size in bytes of a stream that the endpoint creates. -1 means no limit."),
                   option("token", &config::token).secret().doc("An authentication token, used instead of a user name and password."),
                   option("credentials_file", &config::credentials_file)
                       .doc("Logs in with this `.creds` file, which contains a user JWT and its seed."),
                   option("nkey", &config::nkey).doc("Logs in with this public NKey. It needs `nkey_seed_file`."),
                   option("nkey_seed_file", &config::nkey_seed_file).doc("The file that holds the seed of `nkey`."),
                   option("tls_handshake_first", &config::tls_handshake_first)
                       .by_default(false)
                       .doc("Starts TLS before the server's greeting, for servers with `handshake_first`. Needs nats.c 3.9.")) +
               header_options() + settings::options();
    }

    // All throw bad_config.
    void check(std::uint32_t side) const;
    std::vector<broker::url> servers() const;
    // With the defaults that depend on the route; warns of risks.
    config in_route(const sdk::context& made) const;
    // The name that JetStream has for where a new consumer starts.
    std::string start_policy() const;
    // The subject of a request to the JetStream API, such as STREAM.INFO.orders.
    std::string api_subject(std::string_view operation) const;
    // The option `domain` or `api_prefix` with its value, or empty.
    std::string api_setting() const;
    // A subject under inbox_prefix.
    std::string inbox(std::string_view name) const { return sdk::join(inbox_prefix, '.', name); }
    // Whether the subject is under the usual prefix of inboxes or under inbox_prefix.
    bool is_inbox(std::string_view address) const noexcept;
    bool wants_work_queue() const noexcept { return stream_retention == "work_queue" && jetstream; }
};

bool is_subject(std::string_view text, bool takes_wildcards);
// Whether some subject matches both patterns.
bool overlap(std::string_view first, std::string_view second);
// Whether `outer` matches every subject that `inner` matches.
bool covers(std::string_view outer, std::string_view inner);
broker::url parse_server(std::string_view url);

}  // namespace mqb::nats
