// The options of the redis_streams endpoint.
#pragma once

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/pending_first.hpp>
#include <mqb/sdk/broker/plain_headers.hpp>
#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/broker/url.hpp>
#include <mqb/sdk/context.hpp>

namespace mqb::redis_streams {

namespace broker = sdk::broker;

// Like the payload's field, it is not metadata.
inline constexpr std::string_view id_field = "mqb_message_id";
inline constexpr broker::dialect redis_dialect{"redis.", {}};

struct server : broker::url {
    // Throws bad_config.
    explicit server(const std::string& text);
    std::string name() const { return socket_path.empty() ? address() : socket_path; }
    std::string socket_path, database;
};

struct server_settings : broker::settings {
    std::string url;
    int command_timeout_ms = 0;

    static constexpr auto server_options() {
        return login_options() + connection_options() +
               sdk::options(sdk::option("request_timeout", &server_settings::command_timeout_ms)
                                .duration()
                                .by_default(20'000)
                                .at_least(1)
                                .doc("How long the server may stay silent before the connection counts as lost."));
    }
    // Throws bad_config.
    std::vector<server> servers() const;
    void warn_of_server_risks(sdk::host_ref host) const;
};

enum class structure : std::uint8_t { stream, list, channel };
enum class list_end : std::uint8_t { right, left };

struct config : server_settings, broker::header_settings {
    sdk::name_field stream;
    structure form = structure::stream;
    list_end push = list_end::right;
    std::string payload_field;
    std::optional<std::string> group, consumer_name, start;
    bool pending_first, resume, approx_trim, accept_replication;
    std::optional<bool> read_from_start;
    int block_ms;
    std::int64_t redelivery_timeout_ms;
    std::uint32_t max_destinations;
    std::optional<std::int64_t> maxlen;

    static constexpr auto url_option() {
        return sdk::option("url", &config::url)
            .required()
            .not_empty()
            .comma_list()
            .uri_driver()
            .address("server")
            .doc(
                "The server, as `redis://HOST[:PORT][/DB]`, `rediss://…` for TLS, or `redis+unix:///PATH`. If you separate several servers "
                "with commas, the endpoint uses the primary.");
    }
    static constexpr auto replication_option() {
        return sdk::option("accept_replication", &config::accept_replication)
            .by_default(false)
            .doc(
                "Treats a server that has replicas but no append-only file as durable, as managed services need. A failover can still lose "
                "recent writes.");
    }
    static constexpr auto options() {
        using sdk::option;
        constexpr std::string_view only_for_groups = R"([{"with":{"resume":"false"},"text":"has no effect with resume: false"}])";
        return sdk::options(
                   url_option(),
                   option("stream", &config::stream)
                       .required()
                       .not_empty()
                       .destination()
                       .address("name")
                       .doc("The key of the stream. On an output, it can be a template."),
                   option("payload_field", &config::payload_field)
                       .by_default("payload")
                       .not_empty()
                       .doc("The field of an entry that holds the payload."),
                   option("group", &config::group)
                       .not_empty()
                       .consumer_only()
                       .warns(only_for_groups)
                       .doc("The consumer group. The default is the route's name."),
                   option("consumer_name", &config::consumer_name)
                       .not_empty()
                       .consumer_only()
                       .warns(only_for_groups)
                       .doc("This input's name within the consumer group. The default is derived from the machine, the state directory and "
                            "the route."),
                   option("resume", &config::resume)
                       .by_default(true)
                       .consumer_only()
                       .warns(R"([{"is":"false","loss":true,"text":"a subscriber has no saved position"}])")
                       .doc("Whether the input continues at its position after a restart. With `false`, it reads without a consumer group, "
                            "and saves no position."),
                   option("start", &config::start)
                       .consumer_only()
                       .doc("Where a new group or a subscriber begins: `earliest` (the default), `latest`, an RFC 3339 time, or the entry "
                            "id to continue after."),
                   option("read_from_start", &config::read_from_start)
                       .consumer_only()
                       .doc("`true` is the same as `start: earliest`, and `false` as `start: latest`."),
                   option("block", &config::block_ms)
                       .duration()
                       .by_default(5000)
                       .at_least(1)
                       .consumer_only()
                       .doc("How long one read waits for new entries."),
                   broker::pending_first_option(&config::pending_first),
                   option("redelivery_timeout", &config::redelivery_timeout_ms)
                       .duration()
                       .by_default(60'000)
                       .at_least(0)
                       .at_most(INT32_MAX)
                       .consumer_only()
                       .warns(only_for_groups)
                       .doc(
                           "How long another consumer may be silent before this input takes over its unacknowledged entries. With `0s`, it "
                           "never does."),
                   option("maxlen", &config::maxlen)
                       .at_least(1)
                       .publisher_only()
                       .warns(R"([{"limit":true,"above":0,"text":"the stream keeps {} entries and then drops the oldest, read or not"}])")
                       .doc("Trims the stream to this many entries, whether or not they have been read."),
                   option("approx_trim", &config::approx_trim)
                       .by_default(true)
                       .publisher_only()
                       .warns(R"([{"without":["maxlen"],"text":"has no effect without maxlen"}])")
                       .doc("Lets the server keep somewhat more than `maxlen` entries, which is faster."),
                   broker::max_destinations_option(&config::max_destinations), replication_option()) +
               server_options() + source_options() + header_options();
    }

    // The option that sets `stream`.
    std::string_view name_option() const noexcept {
        if (form == structure::stream) return "stream";
        return form == structure::list ? "list" : "channel";
    }
    // These throw bad_config.
    void check(std::uint32_t side) const;
    config in_route(const sdk::context& made) const;
    // The id after which reading begins; "$" for the end of the stream.
    std::string start_id() const;
};

// The same after a restart, so that the consumer finds its pending entries without waiting for the timeout.
std::string default_consumer_name(const sdk::context& made);

struct entry_id {
    std::uint64_t milliseconds = 0, sequence = 0;

    static std::optional<entry_id> parse(std::string_view text) noexcept;
    std::string text() const { return sdk::join(milliseconds, '-', sequence); }
    bool operator==(const entry_id&) const = default;
    bool operator<(const entry_id& other) const noexcept {
        return std::tie(milliseconds, sequence) < std::tie(other.milliseconds, other.sequence);
    }
};

}  // namespace mqb::redis_streams
