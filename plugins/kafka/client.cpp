#include "client.hpp"

#include "connection_error.hpp"
#include "fetch_limits.hpp"
#include "login/diagnosis.hpp"
#include "membership.hpp"
#include "permissions.hpp"

#include <mqb/base/text.hpp>
#include <mqb/sdk/broker/secrets.hpp>

#include <filesystem>
#include <future>

namespace mqb::kafka {

namespace {

// Before 2.2 librdkafka has no such setting: a consumer whose queue was full sleeps for a second.
constexpr std::string_view fetch_backoff = "fetch.queue.backoff.ms";
bool has_fetch_backoff() { return rd_kafka_version() >= 0x02020000; }

bool is_about_access(const std::vector<std::string>& pair) {
    return pair[0].starts_with("security.") || pair[0].starts_with("https.") || pair[0].find("sasl.") != std::string::npos ||
           pair[0].find("ssl.") != std::string::npos;
}

// librdkafka refuses some combinations of properties that are set, and cannot unset one.
bool conflicts(std::string_view default_name, const properties& options) {
    const auto number = [&](std::string_view name, int otherwise) {
        return broker::number_in<int>(value_of(options, name).value_or("")).value_or(otherwise);
    };
    if (default_name == "session.timeout.ms" || default_name == "heartbeat.interval.ms" || default_name == "partition.assignment.strategy")
        return value_of(options, "group.protocol") == "consumer";
    if (default_name == "fetch.max.bytes") return value_of(options, "message.max.bytes") || value_of(options, "receive.message.max.bytes");
    if (default_name != "enable.idempotence") return false;
    return number("max.in.flight", number("max.in.flight.requests.per.connection", 5)) > 5 ||
           number("retries", number("message.send.max.retries", 1)) == 0;
}

properties all_properties(const config& with, rd_kafka_type_t type, const properties& ours) {
    properties all{{"bootstrap.servers", with.url},
                   {"client.id", "mqbridge"},
                   {"log.queue", "true"},
                   {"socket.keepalive.enable", "true"},
                   {"socket.timeout.ms", "20000"},  // a half-open connection held a route up for 61 s
                   {"socket.nagle.disable", "true"},
                   {"reconnect.backoff.max.ms", "2000"},
                   {"topic.metadata.refresh.interval.ms", "10000"}};  // a topic that is deleted or made is seen that soon (C012)
    const auto add = [&](const char* name, const std::optional<std::string>& value) {
        if (value) all.push_back({name, *value});
    };
    const bool uses_sasl = with.username || with.has_token_source();
    if (uses_sasl || with.tls.is_on()) add("security.protocol", uses_sasl ? "sasl_ssl" : "ssl");
    if (with.has_token_source()) add("sasl.mechanism", "OAUTHBEARER");
    if (with.username) add("sasl.mechanism", base::upper_case(with.sasl_mechanism.value_or("plain")));
    add("sasl.username", with.username);
    add("sasl.password", with.password);
    add("ssl.ca.location", with.tls.ca_file);
    add("ssl.certificate.location", with.tls.cert_file);
    add("ssl.key.location", with.tls.key_file);
    add("ssl.key.password", with.tls.cert_password);
    add("enable.ssl.certificate.verification", with.tls.accept_invalid_certs ? "false" : "true");
    add("ssl.endpoint.identification.algorithm", with.tls.accept_invalid_certs ? "none" : "https");
    const bool reads = type == RD_KAFKA_CONSUMER;
    if (reads) {
        add("enable.auto.commit", "false");
        add("enable.auto.offset.store", "false");
        add(fetch_backoff.data(), "5");
    }
    const properties& options = reads ? with.consumer_options : with.producer_options;
    if (rd_kafka_version() >= 0x02050000) add("enable.metrics.push", "false");
    // librdkafka would shorten a longer backoff to its default maximum.
    const int backoff_ms = broker::number_in<int>(value_of(options, "retry.backoff.ms").value_or("")).value_or(0);
    if (rd_kafka_version() >= 0x02030000 && backoff_ms > 1000) add("retry.backoff.max.ms", std::to_string(backoff_ms));
    std::ranges::copy_if(ours, std::back_inserter(all), [&](const auto& pair) { return !conflicts(pair[0], options); });
    if (!reads) add("compression.type", with.compression);
    // The client for replies logs in as the other one does.
    std::ranges::copy_if(reads ? with.producer_options : with.consumer_options, std::back_inserter(all), is_about_access);
    std::ranges::copy(options, std::back_inserter(all));
    return all;
}

std::size_t hash_of_credentials(const config& settings, rd_kafka_type_t type) {
    std::string text;
    for (const auto& property : all_properties(settings, type, {})) {
        if (!is_about_access(property)) continue;
        text += property[1] + '\n';
        std::error_code ignored;
        if (property[0].ends_with(".location"))
            text += std::to_string(std::filesystem::last_write_time(property[1], ignored).time_since_epoch().count());
    }
    return std::hash<std::string>()(text);
}

// Errors come as events too. The library calls enable.gapless.guarantee experimental, but an ordered output sets it itself.
bool is_warning(int level, std::string_view facility, std::string_view text) {
    const bool is_about_own_setting =
        facility == "CONFWARN" && text.find("enable.gapless.guarantee is experimental") != std::string_view::npos;
    // A new cluster answers its first producer in this way, and the library retries.
    const bool is_starting = facility == "GETPID" && text.find("Coordinator load in progress") != std::string_view::npos;
    // It also retries a request that was sent on the bootstrap connection just before it dropped that.
    const bool has_left_bootstrap = facility == "GETPID" && text.find("Broker handle destroyed") != std::string_view::npos;
    return level == 4 && !is_about_own_setting && !is_starting && !has_left_bootstrap;
}

// A log line begins with "[thrd:NAME]: ".
std::string_view without_thread_name(std::string_view line) {
    constexpr std::string_view name_end = "]: ";
    const std::size_t position = line.find(name_end);
    return position == std::string_view::npos ? line : line.substr(position + name_end.size());
}

void forward_log(sdk::host_ref host, int level, std::string_view facility, std::string_view text) {
    host.log(is_warning(level, facility, text) ? MQB_LOG_WARNING : MQB_LOG_DEBUG, facility, ": ", text);
    // This error has no event. Its text includes the command, which may contain a password.
    if (text.find("Kerberos ticket refresh failed: ") == std::string_view::npos) return;
    const std::string_view reason =
        text.ends_with("code 127") ? "it is not installed (Debian: krb5-user)" : text.substr(text.rfind(": ") + 2);
    host.warning("kinit could not renew the Kerberos ticket: ", reason);
}

std::string fetch_denial(rd_kafka_event_t* error) {
    const broker::owned<rd_kafka_topic_partition_t, rd_kafka_topic_partition_destroy> source(rd_kafka_event_topic_partition(error));
    return source ? topic_denial(topic_operation::read, source->topic) : rd_kafka_event_error_string(error);
}

// Since 2.10, librdkafka drops the bootstrap connection, and picks another broker only after 50 ms. A request for a certain broker
// connects at once. Its result does not matter.
void connect_to_controller([[maybe_unused]] rd_kafka_t* handle) {
#if RD_KAFKA_VERSION >= 0x020a0000
    const broker::owned<rd_kafka_AdminOptions_t, rd_kafka_AdminOptions_destroy> options(
        rd_kafka_AdminOptions_new(handle, RD_KAFKA_ADMIN_OP_DESCRIBECLUSTER));
    char why[128];
    rd_kafka_AdminOptions_set_request_timeout(options.get(), 50, why, sizeof why);
    const queue results(rd_kafka_queue_new(handle));
    rd_kafka_DescribeCluster(handle, options.get(), results.get());
    const event result(rd_kafka_queue_poll(results.get(), 1000));
#endif
}

}  // namespace

std::string set_property(const configuration& in, const std::string& name, const std::string& value) {
    char why[512];
    if (name == fetch_backoff && !has_fetch_backoff()) return {};
    return rd_kafka_conf_set(in.get(), name.c_str(), value.c_str(), why, sizeof why) == RD_KAFKA_CONF_OK ? "" : why;
}

configuration configure(const config& settings, rd_kafka_type_t type, const properties& defaults) {
    configuration result(rd_kafka_conf_new());
    for (const auto& pair : all_properties(settings, type, defaults))
        if (const std::string why = set_property(result, pair[0], pair[1]); !why.empty()) throw sdk::bad_config(why);
    return result;
}

std::string property_of(const rd_kafka_conf_t* source, const char* name) {
    std::size_t size = 0;
    if (rd_kafka_conf_get(source, name, nullptr, &size) != RD_KAFKA_CONF_OK) return {};
    std::string value(size, '\0');
    rd_kafka_conf_get(source, name, value.data(), &size);
    return value.c_str();
}

void require(rd_kafka_error_t* error) {
    const broker::owned<rd_kafka_error_t, rd_kafka_error_destroy> held(error);
    if (error) throw sdk::disconnected(rd_kafka_error_string(error));
}

client::client(sdk::host_ref host, const config& with, rd_kafka_type_t type, const properties& ours, const broker::doorbell& bell)
    : host_(host), config_(with), bell_(bell), credentials_hash_(hash_of_credentials(with, type)) {
    with.check_files();
    configuration made = configure(with, type, ours);
    rd_kafka_conf_set_events(made.get(), RD_KAFKA_EVENT_DR | RD_KAFKA_EVENT_LOG | RD_KAFKA_EVENT_ERROR | RD_KAFKA_EVENT_REBALANCE);
    // Throttling has no event. The callback runs inside a poll of events().
    rd_kafka_conf_set_opaque(made.get(), this);
    rd_kafka_conf_set_throttle_cb(made.get(), [](rd_kafka_t*, const char*, std::int32_t, int delay_ms, void* self) {
        if (delay_ms > 0) static_cast<client*>(self)->is_throttled_ = true;
    });
    char why[512];
    handle_.reset(rd_kafka_new(type, made.get(), why, sizeof why));
    if (!handle_) throw sdk::bad_config(std::string_view(why));
    (void)made.release();  // the handle has it
    if (type == RD_KAFKA_CONSUMER) rd_kafka_poll_set_consumer(get());
    events_.reset(type == RD_KAFKA_CONSUMER ? rd_kafka_queue_get_consumer(get()) : rd_kafka_queue_get_main(get()));
    if (!events_) events_.reset(rd_kafka_queue_get_main(get()));  // a consumer without a group
    rd_kafka_set_log_queue(get(), events());
    ring_for(events());
    if (with.has_token_source()) tokens_.emplace(host, with, get());
}

// After a topic was deleted librdkafka 2.0 may wait for ever for a partition of it. Nothing of ours is in its reach by now.
client::~client() {
    tokens_.reset();
    events_.reset();
    if (!handle_) return;
    try {
        // An abandoned handle may still read the payloads, so only its destruction frees them.
        auto* const payloads = new borrowed_payloads(std::move(payloads_));
        std::packaged_task<void()> destroy([handle = handle_.release(), payloads] {
            rd_kafka_destroy_flags(handle, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
            delete payloads;
        });
        const std::future<void> destroyed = destroy.get_future();
        std::thread thread = sdk::start_thread(std::move(destroy));
        if (destroyed.wait_for(std::chrono::seconds(2)) == std::future_status::ready) {
            thread.join();
            return;
        }
        thread.detach();
    } catch (const std::exception&) {}
    host_.warning("the librdkafka client did not shut down and is abandoned");
}

void release_queue(rd_kafka_queue_t* one) noexcept {
    rd_kafka_queue_io_event_enable(one, -1, nullptr, 0);
    rd_kafka_queue_destroy(one);
}

void client::ring_for(rd_kafka_queue_t* one) const {
    const std::uint64_t ring = 1;
    rd_kafka_queue_io_event_enable(one, bell_.descriptor(), &ring, sizeof ring);
}

queue client::new_queue() const {
    queue made(rd_kafka_queue_new(get()));
    ring_for(made.get());
    return made;
}

std::string client::property(const char* name) const { return property_of(rd_kafka_conf(get()), name); }

std::string client::cluster_id() const {
    char* const id = rd_kafka_clusterid(get(), 0);
    std::string copy = id ? id : "";
    rd_kafka_mem_free(get(), id);
    return copy;
}

bool client::is_answered(int timeout_ms) const {
    const rd_kafka_metadata_t* cluster = nullptr;
    if (rd_kafka_metadata(get(), 0, nullptr, &cluster, timeout_ms) != RD_KAFKA_RESP_ERR_NO_ERROR) return false;
    rd_kafka_metadata_destroy(cluster);
    return true;
}

std::string client::outage() const {
    return connection_error(last_error_, config_.url) + (is_reached_ ? "" : listener_hint(config_, last_error_));
}

// An idempotent producer gets its id only if the user may write to some topic.
std::optional<std::string> client::fatal_error() const {
    char text[512];
    const rd_kafka_resp_err_t error = rd_kafka_fatal_error(get(), text, sizeof text);
    if (error == RD_KAFKA_RESP_ERR_NO_ERROR) return std::nullopt;
    if (error != RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED) return text;
    const std::string_view name = config_.topic;
    const std::string topic = is_topic_name(name) ? sdk::join("the topic \"", name, '"') : "the output's topics";
    return sdk::join("Cluster authorization failed: the user needs Write on ", topic,
                     ", and before Kafka 2.8 also IdempotentWrite on the cluster");
}

void client::reach(const std::function<bool()>& is_stopping) {
    if (tokens_) tokens_->require_token();
    for (broker::pace waited; rd_kafka_controllerid(get(), 100) < 0;) {
        while (next_event()) {}
        const bool is_over = waited.is_due(std::chrono::milliseconds(config_.connect_timeout_ms)) || (is_stopping && is_stopping());
        if (!is_over) continue;
        const bool may_need_login = is_dropped_by_broker(last_error_) && property("security.protocol").find("sasl") == std::string::npos;
        throw sdk::retry_later(outage(), may_need_login ? "; check whether it needs a login" : "");
    }
    is_reached_ = true;
    if (!cluster_id().empty()) connect_to_controller(get());  // librdkafka cannot describe a cluster without an id
}

event client::next_event() {
    while (event one{rd_kafka_queue_poll(events(), 0)}) {
        const char *facility = nullptr, *text = nullptr;
        int level = 0;
        const bool is_log = rd_kafka_event_log(one.get(), &facility, &text, &level) == 0;
        if (is_log && (facility == std::string_view("FAIL") || facility == std::string_view("REQTMOUT"))) ++connection_failures_;
        if (is_log && facility == std::string_view("FAIL")) drops_.note_failure(text, broker::clock::now());
        if (is_log && !is_reached_ && is_dropped_by_broker(text))  // this has no error event
            last_error_ = without_thread_name(text);
        else if (is_log)
            forward_log(host_, level, facility, text);
        else if (rd_kafka_event_type(one.get()) == RD_KAFKA_EVENT_ERROR)
            note(one.get());
        else if (rd_kafka_event_type(one.get()) != RD_KAFKA_EVENT_OAUTHBEARER_TOKEN_REFRESH)
            return one;
    }
    // Only now, because the reason often arrives while the probe waits.
    if (std::exchange(must_report_outage_, false) && is_down_) set_trouble(outage());
    if (is_reached_ && is_doubted_ && probe_.is_due(std::chrono::seconds(1))) probe();
    return nullptr;
}

void client::require_current_credentials() const {
    config current = config_;
    try {
        broker::reread_secrets(current);
    } catch (const sdk::failure&) {
        return;  // a new client could not log in either
    }
    if (hash_of_credentials(current, rd_kafka_type(get())) != credentials_hash_)
        throw sdk::disconnected("a connection has failed, and a secret or certificate has been replaced; reconnecting with the new one");
}

// A connection has failed. Whether all have, and when one works again, the client does not tell reliably.
void client::probe() {
    require_current_credentials();  // an older connection may still answer while new ones are refused
    is_doubted_ = !is_answered(400 + longest_fetch_wait_ms_);
    // A new client reads passwords and certificates again.
    if (std::exchange(was_denied_, false) && is_doubted_) throw sdk::disconnected(outage());
    const bool is_outage = is_doubted_ && !(tolerates_drops_ && drops_.is_repeated(broker::clock::now()));
    must_report_outage_ = is_outage && !is_down_;
    if (!is_doubted_) last_error_.clear();
    if (!is_outage && is_down_) recovered();
    is_down_ = is_outage;
}

void client::note(rd_kafka_event_t* error) {
    const std::string text = rd_kafka_event_error_string(error);
    if (rd_kafka_event_error_is_fatal(error) && defers_fatal_errors_) return;
    if (rd_kafka_event_error_is_fatal(error)) throw sdk::disconnected(fatal_error().value_or(text));
    switch (rd_kafka_event_error(error)) {
        case RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN: is_doubted_ = true; return;
        case RD_KAFKA_RESP_ERR__AUTHENTICATION:
        case RD_KAFKA_RESP_ERR__SSL:
            if (!is_reached_ && is_permanent(rd_kafka_event_error(error), text))
                throw sdk::bad_config(connection_error(text, config_.url), login_hint(text));
            was_denied_ = is_reached_;
            [[fallthrough]];
        case RD_KAFKA_RESP_ERR__TRANSPORT:
        case RD_KAFKA_RESP_ERR__RESOLVE:
        case RD_KAFKA_RESP_ERR__TIMED_OUT: last_error_ = text, is_doubted_ = true; return;
        case RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED: throw sdk::bad_config(config_.group ? group_denial(*config_.group) : text);
        case RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED: throw sdk::bad_config(fetch_denial(error));
        case RD_KAFKA_RESP_ERR_INVALID_SESSION_TIMEOUT: throw sdk::bad_config(text);
        case RD_KAFKA_RESP_ERR_INCONSISTENT_GROUP_PROTOCOL:
            if (config_.group) require_consumer_group(*this, *config_.group);
            throw sdk::bad_config(text, ": set partition.assignment.strategy in consumer_options to that of the other group members");
        case RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART: return set_trouble(text);
        default:
            // librdkafka keeps these partitions assigned, but never starts them. Only the text identifies the request.
            if (text.starts_with("Failed to fetch committed offset")) throw sdk::disconnected(text);
            return host_.warning(text);
    }
}

void client::set_trouble(std::string_view cause) {
    is_in_trouble_ = true;
    if (!is_muted_) host_.reconnecting(cause);
}

void client::recovered() {
    is_down_ = false;
    if (std::exchange(is_in_trouble_, false) && !is_muted_) host_.connected();
}

// librdkafka has no call for this; 6-live-fetch-wait.patch makes the value atomic. In the audited version, only
// rd_kafka_broker_fetch_toppars reads it after the start: for the request, for its timeout, and to compare it with 1,000.
// Any mix of old and new values below 1,000 is valid there. Check this again before admitting another version.
void client::set_fetch_wait(int milliseconds) {
    for (const char* name : {"fetch.wait.max.ms", "fetch.min.bytes", "socket.timeout.ms", "plugin.library.paths"})
        if (value_of(config_.consumer_options, name)) return;
    constexpr int audited_version = 0x020e02ff;
    static const bool is_audited = rd_kafka_version() == audited_version && is_library_patched();
    if (!is_audited) return;
    auto* const live = const_cast<rd_kafka_conf_t*>(rd_kafka_conf(get()));
    char why[128];
    rd_kafka_conf_set(live, "fetch.wait.max.ms", std::to_string(milliseconds).c_str(), why, sizeof why);
    longest_fetch_wait_ms_ = std::max(longest_fetch_wait_ms_, milliseconds);
}

// Setting the credentials, to what they are, is the one call that wakes the threads of all brokers and sends nothing.
void client::wake_fetchers() {
    if (!has_fetch_backoff())
        require(rd_kafka_sasl_set_credentials(get(), property("sasl.username").c_str(), property("sasl.password").c_str()));
}

}  // namespace mqb::kafka
