#include "jetstream.hpp"

#include "support/json_of.hpp"

#include <mqb/base/url.hpp>

namespace mqb::nats {

namespace {

using sdk::json_value;

constexpr std::string_view identity_label = "mqbridge-incarnation=";
constexpr std::string_view not_imported = "nothing responds on the subject ";
constexpr std::string_view marks_label = "mqbridge-marks=";

// The value at a path of member names; null if it is missing.
const json_value& at(const json_value& in, std::string_view path) {
    static const json_value none;
    const json_value* found = &in;
    for (const std::string& name : broker::split(path, '.')) found = found ? found->find(name) : nullptr;
    return found ? *found : none;
}

std::int64_t number_at(const json_value& in, std::string_view path) { return at(in, path).as_integer<std::int64_t>().value_or(0); }

std::vector<std::string> texts_of(const json_value& list) {
    std::vector<std::string> all;
    for (const json_value& item : list.items) all.push_back(item.text);
    return all;
}

std::string json_of(std::string_view text) {
    std::string json;
    sdk::append_json_text(json, text);
    return json;
}

std::int64_t nanoseconds_at(const json_value& parent, std::string_view path) {
    constexpr std::int64_t second = 1'000'000'000;
    const auto [seconds, fraction] = broker::parse_rfc3339(at(parent, path).text).value_or(sdk::time_point{});
    return seconds > 0 && seconds < INT64_MAX / second ? seconds * second + fraction : 0;
}

bool is_selected(const config& options, const std::string& subject) {
    return std::ranges::any_of(options.subject.names(), [&](const std::string& wanted) { return covers(wanted, subject); });
}

// A token of the destination that is computed may be anything, and a function may yield several tokens.
std::string pattern_of_transform(const std::string& destination) {
    std::string pattern;
    for (const std::string& token : broker::split(destination, '.')) {
        pattern += pattern.empty() ? "" : ".";
        if (token.starts_with("{{")) return pattern + '>';
        pattern += token.starts_with('$') ? "*" : token;
    }
    return pattern;
}

stream_info read_stream(const json_value& info) {
    const json_value& config = at(info, "config");
    stream_info out;
    out.identity =
        sdk::join(at(config, "name").text, '/', broker::parse_rfc3339(at(info, "created").text).value_or(sdk::time_point{}).seconds);
    out.subjects = out.stored_subjects = texts_of(at(config, "subjects"));
    if (const std::string& destination = at(config, "subject_transform.dest").text; !destination.empty()) {
        const std::string& source = at(config, "subject_transform.src").text;
        std::erase_if(out.stored_subjects, [&](const std::string& one) { return source.empty() || covers(source, one); });
        out.stored_subjects.push_back(pattern_of_transform(destination));
    }
    out.domain = at(info, "domain").text;
    out.omits_confirmations = at(config, "no_ack").boolean;
    out.has_sources = out.subjects.empty() || !at(config, "sources").items.empty();
    out.is_in_memory = at(config, "storage").text == "memory";
    out.has_limits_retention = at(config, "retention").text == "limits";
    out.discards_unread = at(config, "retention").text == "interest" && number_at(info, "state.consumer_count") == 0;
    out.first_sequence = number_at(info, "state.first_seq");
    out.last_sequence = number_at(info, "state.last_seq");
    out.is_work_queue = at(config, "retention").text == "workqueue";
    out.refuses_when_full = at(config, "discard").text == "new";
    out.messages = number_at(info, "state.messages");
    out.bytes = number_at(info, "state.bytes");
    out.subject_count = number_at(info, "state.num_subjects");
    out.consumers = number_at(info, "state.consumer_count");
    out.max_messages = number_at(config, "max_msgs");
    out.max_bytes = number_at(config, "max_bytes");
    out.max_age_ns = number_at(config, "max_age");
    out.max_messages_per_subject = number_at(config, "max_msgs_per_subject");
    out.refuses_per_subject = at(config, "discard_new_per_subject").boolean;
    if (out.messages != 0) {
        out.first_stored_ns = nanoseconds_at(info, "state.first_ts");
        out.last_stored_ns = nanoseconds_at(info, "state.last_ts");
    }
    return out;
}

std::int64_t error_of(const json_value& response) { return number_at(response, "error.err_code"); }

// Besides class 503: an incomplete cluster, no leader, another client creating the stream, and an offline stream or consumer.
bool is_retryable(const json_value& response) {
    constexpr std::int64_t retryable[] = {10004, 10009, 10058, 10118, 10119};
    const std::int64_t code = error_of(response);
    return std::ranges::count(retryable, code) != 0 || (number_at(response, "error.code") == 503 && code != JSNotEnabledForAccountErr);
}

// The setting of a new consumer that exceeds a limit of the server, the account or the stream, or empty.
std::string_view excessive_setting(const json_value& response) {
    constexpr std::int64_t excess_of_pending = 10121, excess_of_inactivity = 10153;
    if (error_of(response) == excess_of_pending) return "max_ack_pending";
    return error_of(response) == excess_of_inactivity ? "inactive_threshold" : "";
}

// For a stream that the server refuses to create.
std::string_view advice_on_size(const json_value& response) {
    constexpr std::int64_t size_required = 10113;
    if (error_of(response) == size_required)
        return "; set stream_max_bytes, and stream_retention: work_queue to refuse writes at that size";
    return error_of(response) == JSStorageResourcesExceededErr ? "; lower stream_max_bytes" : "";
}

void erase_setting(json_value& settings, std::string_view name) {
    std::erase_if(settings.members, [name](const sdk::json_member& member) { return member.name == name; });
}

void set_setting(json_value& settings, const std::string& name, std::string_view json) {
    erase_setting(settings, name);
    settings.members.push_back({name, sdk::parse_json(json)});
}

// A label begins a word of a consumer's description. Empty if it has none.
std::string label_value(const json_value& settings, std::string_view label) {
    for (const std::string& word : broker::split(at(settings, "description").text, ' '))
        if (word.starts_with(label)) return word.substr(label.size());
    return {};
}

json_value with_label(json_value settings, std::string_view label, std::string_view value) {
    std::string description = at(settings, "description").text;
    if (description.find(label) == std::string::npos) description += sdk::join(description.empty() ? "" : " ", label);
    const std::size_t start = description.find(label) + label.size();
    description.replace(start, description.find(' ', start) - start, value);
    set_setting(settings, "description", json_of(description));
    return settings;
}

// The sequence up to which nothing is pending. A server can report 0 for a consumer that started later and has acknowledged nothing.
std::int64_t settled_sequence(const json_value& info) {
    const std::int64_t floor = std::max(number_at(info, "ack_floor.stream_seq"), number_at(info, "config.opt_start_seq") - 1);
    const bool is_floor_unknown =
        floor == 0 && at(info, "config.deliver_policy").text != "all" && number_at(info, "config.opt_start_seq") == 0;
    const std::int64_t pending = number_at(info, "num_ack_pending");
    return pending == 0 || is_floor_unknown ? number_at(info, "delivered.stream_seq") - pending : floor;
}

// 0 before NATS 2.11.
int api_level_of(const json_value& consumer_settings) {
    const json_value* const level = at(consumer_settings, "metadata").find("_nats.level");
    return level != nullptr ? broker::number_in<int>(level->text).value_or(0) : 0;
}

// Under these, a pull that names only the group is served as any other.
bool is_supported_priority_policy(std::string_view policy) {
    return policy.empty() || policy == "none" || policy == "overflow" || policy == "prioritized";
}

consumer_info read_consumer(const json_value& info) {
    const json_value& config = at(info, "config");
    consumer_info out;
    out.name = at(info, "name").text;
    out.marks = base::percent_decoded(label_value(config, marks_label));
    out.filters = texts_of(at(config, "filter_subjects"));
    if (const std::string& filter = at(config, "filter_subject").text; !filter.empty()) out.filters.push_back(filter);
    out.ack_wait = std::chrono::nanoseconds(number_at(config, "ack_wait"));
    for (const json_value& step : at(config, "backoff").items) {
        const std::chrono::nanoseconds time(step.as_integer<std::int64_t>().value_or(0));
        out.ack_wait = std::exchange(out.has_backoff, true) ? std::min(out.ack_wait, time) : time;
    }
    if (const auto& groups = at(config, "priority_groups").items; !groups.empty()) out.priority_group = groups.front().text;
    constexpr int level_of_nats_2_14 = 4;
    out.allows_long_ack_subjects = api_level_of(config) >= level_of_nats_2_14;
    out.is_paused = at(info, "paused").boolean;
    out.max_deliver = number_at(config, "max_deliver");
    out.max_batch = number_at(config, "max_batch");
    out.max_bytes = number_at(config, "max_bytes");
    out.max_expires = number_at(config, "max_expires");
    out.max_waiting = number_at(config, "max_waiting");
    out.max_ack_pending = number_at(config, "max_ack_pending");
    out.pending = number_at(info, "num_pending");
    out.ack_pending = number_at(info, "num_ack_pending");
    out.delivered_sequence = number_at(info, "delivered.stream_seq");
    out.deliveries = number_at(info, "delivered.consumer_seq");
    out.acknowledged_sequence = number_at(info, "ack_floor.stream_seq");
    out.open_pulls = number_at(info, "num_waiting");
    return out;
}

}  // namespace

std::string listed(const std::vector<std::string>& names) {
    std::string text;
    for (const std::string& name : names) text += (text.empty() ? "" : ", ") + json_of(name);
    return text;
}

// With a hash, since "a.b" and "a_b" must not share a position.
std::string durable_of(const config& with) {
    std::vector<std::string> subjects = with.subject.names();
    std::ranges::sort(subjects);
    std::string subject;
    for (const std::string& one : subjects) subject += (subject.empty() ? "" : ",") + one;
    std::string name = sdk::join("mqbridge-", *with.stream, '-', subject).substr(0, 100);
    std::ranges::replace_if(
        name, [](unsigned char c) { return c > '~' || std::strchr(".*>/\\\"", c); }, '_');
    return with.durable.value_or(name + '-' + broker::hex_of(sdk::id_from_text("subject " + subject).data()).substr(24));
}

bool selects_all(const config& options, const stream_info& stream) {
    return std::ranges::all_of(stream.stored_subjects, [&](const std::string& stored) { return is_selected(options, stored); });
}

sdk::failure jetstream::unanswered(natsStatus status) const {
    std::string why = status == NATS_TIMEOUT ? "JetStream does not respond within connect_timeout" : reason(status);
    if (status == NATS_NO_RESPONDERS && config_.domain)
        why = sdk::join("no server of the JetStream domain \"", *config_.domain, "\" responds: check the name and the leaf node's link");
    else if (status == NATS_NO_RESPONDERS)
        why = "JetStream is not enabled on the server: enable it, set domain if a hub has the stream, or set jetstream: false";
    if (config_.stream) return sdk::disconnected("stream \"", *config_.stream, "\": ", why);
    return {status == NATS_NO_RESPONDERS ? sdk::status::rejected : sdk::status::disconnected, why};
}

// An account usually imports only a part of the API. But an outage looks the same, so that refusal is neither final nor remembered.
std::optional<json_value> jetstream::try_request(const std::string& operation, const std::string& body) try {
    if (const auto known = denials_.find(operation); known != denials_.end()) {
        refusal_ = known->second;
        return {};
    }
    const std::string subject = config_.api_subject(operation);
    natsMsg* made = nullptr;
    const natsStatus status = on_.request(&made, subject, body);
    const message response(made);
    if (status == NATS_OK)
        return sdk::parse_json({natsMsg_GetData(made), static_cast<std::size_t>(natsMsg_GetDataLength(made))}, {.values = 1 << 20});
    on_.check();
    if (status == NATS_NOT_PERMITTED)
        refusal_ = denials_[operation] = on_.last_denial();
    else if (status == NATS_NO_RESPONDERS && config_.api_prefix)
        refusal_ = sdk::join(not_imported, json_of(subject), ", which the account has to import");
    else
        throw unanswered(status);
    return {};
} catch (const sdk::json_error& failed) { throw sdk::disconnected("JetStream's response is not JSON: ", failed.what()); }

sdk::failure jetstream::refused() const {
    return {refusal_.starts_with(not_imported) ? sdk::status::disconnected : sdk::status::bad_config, refusal_};
}

json_value jetstream::request(const std::string& operation, const std::string& body) {
    std::optional<json_value> response = try_request(operation, body);
    if (!response) throw refused();
    return std::move(*response);
}

// The server registers pulls asynchronously but in order, and refuses a malformed one at once.
void jetstream::await_pulls(const std::string& consumer_name) {
    natsMsg* made = nullptr;
    const std::string subject = config_.api_subject(sdk::join("CONSUMER.MSG.NEXT.", *config_.stream, '.', consumer_name));
    const natsStatus status = on_.request(&made, subject, "{");
    const message refusal(made);
    if (status == NATS_NOT_PERMITTED) throw sdk::bad_config(on_.last_denial());
    if (status != NATS_OK) throw sdk::disconnected("consumer \"", consumer_name, "\": ", reason(status));
}

// No message has the sequence 0, so extending its deadline has no effect.
void jetstream::try_reading(const std::string& consumer_name) {
    await_pulls(consumer_name);
    on_.publish(sdk::join("$JS.ACK.", *config_.stream, '.', consumer_name, ".1.0.0.0.0").c_str(), "+WPI");
    on_.round_trip();
}

// No account has the hash "_", so nothing receives this.
bool jetstream::may_use_long_ack_subjects(const std::string& consumer_name) {
    const std::string subject =
        sdk::join("$JS.ACK.", config_.domain.value_or("_"), "._.", *config_.stream, '.', consumer_name, ".1.0.0.0.0");
    natsMsg* received = nullptr;
    const natsStatus status = on_.request(&received, subject, "+WPI");
    const message response(received);
    return status != NATS_NOT_PERMITTED;
}

void jetstream::require(const json_value& response, std::string_view what) const {
    if (!response.find("error")) return;
    throw sdk::failure(is_retryable(response) ? sdk::status::disconnected : sdk::status::bad_config,
                       sdk::join(what, " \"", *config_.stream, "\": ", at(response, "error.description").text));
}

// Messages stay under the subject with which they were stored, whatever the stream's configuration is now.
bool jetstream::has_messages_of(const std::string& subject) {
    return request("STREAM.MSG.GET." + *config_.stream, R"({"last_by_subj":)" + json_of(subject) + '}').find("message") != nullptr;
}

jetstream::stream_search jetstream::find_stream() {
    const std::optional<json_value> info = try_request("STREAM.INFO." + *config_.stream);
    if (!info) return {.is_refused = true, .stream = {}};
    if (error_of(*info) == JSStreamNotFoundErr) return {};
    require(*info, "stream");
    return {.stream = read_stream(*info)};
}

stream_info jetstream::create_stream(const std::vector<std::string>& subjects) {
    const std::string& name = *config_.stream;
    const std::string settings =
        sdk::join(R"({"name":)", json_of(name), R"(,"subjects":[)", listed(subjects), R"(],"max_msgs":)", config_.stream_max_messages,
                  R"(,"max_bytes":)", config_.stream_max_bytes, R"(,"num_replicas":)", config_.stream_replicas,
                  config_.wants_work_queue() ? R"(,"retention":"workqueue","discard":"new"})" : "}");
    const json_value response = request("STREAM.CREATE." + name, settings);
    const bool is_new = response.find("error") == nullptr;
    // If another client creates it at the same time, the server can report that it overlaps with itself. And only this has the domain.
    const json_value existing = request("STREAM.INFO." + name);
    const json_value& info = existing.find("config") != nullptr ? existing : response;
    if (info.find("error") != nullptr && !is_retryable(info))
        throw sdk::bad_config(at(info, "error.description").text, advice_on_size(info));
    require(info, "stream");
    stream_info stream = read_stream(info);
    stream.is_new = is_new;
    return stream;
}

std::string jetstream::stream_of(const std::string& subject) {
    const std::optional<json_value> names = try_request("STREAM.NAMES", R"({"subject":)" + json_of(subject) + '}');
    return names && !at(*names, "streams").items.empty() ? at(*names, "streams").items.front().text : "";
}

stream_info jetstream::stream() {
    const std::optional<json_value> response = try_request("STREAM.INFO." + *config_.stream);
    if (!response) throw sdk::disconnected(refusal_);
    const json_value& info = *response;
    if (info.find("error")) throw sdk::disconnected("stream \"", *config_.stream, "\": ", at(info, "error.description").text);
    // Without a leader, a replica that is behind can respond.
    if (!at(info, "cluster.replicas").items.empty() && at(info, "cluster.leader").text.empty())
        throw sdk::disconnected("the stream \"", *config_.stream, "\" has no leader");
    return read_stream(info);
}

bool jetstream::holds_only_selected_subjects(const stream_info& known) {
    constexpr std::int64_t max_listed = 1000;
    if (known.subject_count > max_listed) return false;
    const json_value info = request("STREAM.INFO." + *config_.stream, R"({"subjects_filter":">"})");
    const auto& subjects = at(info, "state.subjects").members;
    return !subjects.empty() && std::ranges::all_of(subjects, [&](const auto& subject) { return is_selected(config_, subject.name); });
}

// A user who may publish need not be allowed to list streams.
bool jetstream::may_store(const std::string& subject) try {
    const std::optional<json_value> names = try_request("STREAM.NAMES", R"({"subject":)" + json_of(subject) + '}');
    return !names || names->find("error") != nullptr || number_at(*names, "total") != 0;
} catch (const sdk::failure& failed) { return failed.answer != sdk::status::rejected; }

// The server identifies the message by its stream sequence, and accepts the number of any delivery above its acknowledgement floor.
void jetstream::acknowledge_from(const consumer_info& reader, std::int64_t first, const std::string& word) {
    constexpr std::int64_t per_round_trip = 1000;
    for (std::int64_t sequence = first; sequence <= reader.delivered_sequence; ++sequence) {
        const std::string subject =
            sdk::join("$JS.ACK.", *config_.stream, '.', reader.name, ".1.", sequence, '.', reader.deliveries, ".0.0");
        if ((reader.delivered_sequence - sequence) % per_round_trip != 0) {
            on_.publish(subject.c_str(), word);
            continue;
        }
        natsMsg* received = nullptr;
        const natsStatus status = on_.request(&received, subject, word);
        const message confirmation(received);
        if (status == NATS_NOT_PERMITTED) throw sdk::bad_config(on_.last_denial());
        if (status != NATS_OK) throw sdk::disconnected("consumer \"", reader.name, "\": ", reason(status));
    }
}

std::string jetstream::consumer_config(const std::string& durable, bool from_start) const {
    const std::vector<std::string> subjects = config_.subject.names();
    std::string json = sdk::join(R"({"ack_policy":"explicit","ack_wait":)",
                                 std::chrono::nanoseconds(std::chrono::milliseconds(config_.ack_wait_ms)).count(), R"(,"max_ack_pending":)",
                                 config_.max_in_flight, R"(,"deliver_policy":)", json_of(from_start ? "all" : config_.start_policy()));
    json += subjects.size() == 1 ? R"(,"filter_subject":)" + listed(subjects) : R"(,"filter_subjects":[)" + listed(subjects) + ']';
    json += !config_.resume ? sdk::join(R"(,"inactive_threshold":)", std::chrono::nanoseconds(std::chrono::minutes(5)).count())
                            : R"(,"durable_name":)" + json_of(durable);
    const auto start = broker::start_position::parse(from_start ? "earliest" : config_.start.value_or("earliest"));
    if (start.from == broker::start_position::kind::offset)
        json += sdk::join(R"(,"opt_start_seq":)", std::max<std::int64_t>(start.offset, 1));
    if (start.from == broker::start_position::kind::time) sdk::append_rfc3339(json += R"(,"opt_start_time":")", start.time), json += '"';
    return json + '}';
}

// Without a setting, the server chooses a value within its limit.
json_value jetstream::create_consumer(const std::string& name, bool from_start) {
    json_value settings = sdk::parse_json(consumer_config(name, from_start));
    for (;;) {
        std::optional<json_value> response = put_consumer(name, settings);
        if (!response && !config_.resume) throw sdk::failure(refused().answer, "cannot create a temporary consumer: " + refusal_);
        if (!response)
            throw sdk::failure(refused().answer, sdk::join("the consumer \"", name, "\" does not exist in the stream \"", *config_.stream,
                                                           "\", and cannot be created: ", refusal_));
        const std::string_view excessive = excessive_setting(*response);
        if (settings.find(excessive) == nullptr) return std::move(*response);
        erase_setting(settings, excessive);
    }
}

consumer_info jetstream::require_consumer(bool from_start) {
    const std::string name = config_.resume ? durable_of(config_) : broker::unique_name();
    json_value info = config_.resume ? request("CONSUMER.INFO." + *config_.stream + '.' + name) : json_value{};
    const bool is_new = !config_.resume || error_of(info) == JSConsumerNotFoundErr;
    if (is_new) info = create_consumer(name, from_start);
    if (error_of(info) == JSStreamNotFoundErr && !find_stream().is_refused)
        throw sdk::disconnected("the stream \"", *config_.stream, "\" was deleted");
    if (error_of(info) == JSStreamNotFoundErr)
        throw sdk::bad_config("the stream \"", *config_.stream, "\" does not exist, and cannot be created: ", refusal_);
    require(info, "consumer of the stream");
    consumer_info found = read_consumer(info);
    found.is_new = is_new;
    if (is_new && found.filters.empty() && config_.subject.list.size() > 1) {
        delete_consumer(found.name);
        throw sdk::bad_config("subject: a list needs NATS 2.10 or later with JetStream; use a wildcard, or one route for each subject");
    }
    if (at(info, "config.ack_policy").text != "explicit" || !at(info, "config.deliver_subject").text.empty())
        throw sdk::bad_config("group: \"", name, "\" has to be a pull consumer with explicit acknowledgements; ",
                              "to continue after its acknowledged messages, stop its readers and use a new name with start: ",
                              number_at(info, "ack_floor.stream_seq") + 1);
    if (at(info, "config.headers_only").boolean)
        throw sdk::bad_config("group: \"", name, "\" has headers_only, which would discard every payload");
    if (const std::string& policy = at(info, "config.priority_policy").text; !is_supported_priority_policy(policy))
        throw sdk::bad_config("group: \"", name, "\" has the priority_policy ", policy,
                              ", which is not supported; set another group, and make the route exclusive to have one active reader");
    if (!found.filters.empty() && !std::ranges::is_permutation(found.filters, config_.subject.names()))
        throw sdk::bad_config("group: \"", name, "\" reads the subject ", listed(found.filters), ", not ", listed(config_.subject.names()),
                              "; set another group for a new position, or change the consumer's filter on the server to keep this one");
    return found;
}

std::optional<consumer_info> jetstream::find_consumer(const std::string& stream_name, const std::string& name) try {
    const std::optional<json_value> info = try_request(sdk::join("CONSUMER.INFO.", stream_name, '.', name));
    if (!info || info->find("error") != nullptr) return {};
    return read_consumer(*info);
} catch (const sdk::failure&) {
    on_.check();
    return {};
}

bool jetstream::delete_consumer(const std::string& name) {
    return try_request("CONSUMER.DELETE." + *config_.stream + '.' + name).has_value();
}

// A malformed request has no effect.
bool jetstream::may_request(const std::string& operation) { return try_request(operation, "{").has_value(); }

json_value jetstream::describe_consumer(const std::string& name) {
    json_value info = request("CONSUMER.INFO." + *config_.stream + '.' + name);
    // It existed: connecting again finds out what is wrong.
    if (info.find("error"))
        throw sdk::disconnected("consumer of the stream \"", *config_.stream, "\": ", at(info, "error.description").text);
    return info;
}

// The server takes several subjects for one request, and a user may be allowed any of them. A refusal names the last, which is the one
// that current clients use.
std::vector<std::string> jetstream::creating_operations(const std::string& name, const json_value& settings) const {
    const std::string& stream_name = *config_.stream;
    const std::string named = sdk::join("CONSUMER.CREATE.", stream_name, '.', name);
    const std::string legacy =
        config_.resume ? sdk::join("CONSUMER.DURABLE.CREATE.", stream_name, '.', name) : "CONSUMER.CREATE." + stream_name;
    const std::string& filter = at(settings, "filter_subject").text;
    if (filter.empty()) return {legacy, named};
    return {legacy, named, sdk::join(named, '.', filter)};
}

// Creates or updates it. Empty if the request is refused.
std::optional<json_value> jetstream::put_consumer(const std::string& name, const json_value& settings) {
    const std::string body = sdk::join(R"({"stream_name":)", json_of(*config_.stream), R"(,"config":)", support::json_of(settings), '}');
    for (const std::string& operation : creating_operations(name, settings))
        if (std::optional<json_value> response = try_request(operation, body)) return response;
    return {};
}

// The oldest one; empty if there is none.
std::string jetstream::identity_of_other_consumers() {
    if (stream().consumers < 2) return {};
    const json_value list = try_request("CONSUMER.LIST." + *config_.stream).value_or(json_value{});
    std::string oldest;
    for (const json_value& info : at(list, "consumers").items) {
        const std::string identity = label_value(at(info, "config"), identity_label);
        if (!identity.empty() && (oldest.empty() || identity < oldest)) oldest = identity;
    }
    return oldest;
}

// A server can report another creation time after a stream update and a restart. A consumer never outlives its stream.
std::string jetstream::pin_identity(const std::string& consumer_name, const std::string& current) {
    const json_value info = describe_consumer(consumer_name);
    std::string identity = label_value(at(info, "config"), identity_label);
    if (!identity.empty()) return identity;
    identity = identity_of_other_consumers();
    if (identity.empty()) identity = current;
    try {
        const std::optional<json_value> response = put_consumer(consumer_name, with_label(at(info, "config"), identity_label, identity));
        if (!response) throw refused();
        require(*response, "consumer of the stream");
    } catch (const sdk::failure& error) {
        throw sdk::failure(error.answer,
                           sdk::join("exactly_once needs \"", identity_label, identity, "\" in the description of the consumer \"",
                                     consumer_name, "\"; add it, or let this user update the consumer: ", error.what()));
    }
    return identity;
}

bool jetstream::store_marks(const std::string& consumer_name, std::string_view text) {
    const json_value info = describe_consumer(consumer_name);
    const std::string word = base::percent_encoded(text, R"({}[]":,/)");
    return put_consumer(consumer_name, with_label(at(info, "config"), marks_label, word)).has_value();
}

// The server cannot change where a consumer starts. Another replica may create it between the two requests, and then this is repeated.
void jetstream::rewind(const std::string& consumer_name, std::int64_t after) {
    const std::string path = *config_.stream + '.' + consumer_name;
    const json_value info = describe_consumer(consumer_name);
    const std::int64_t first = std::min(after, settled_sequence(info)) + 1;
    json_value settings = at(info, "config");
    erase_setting(settings, "opt_start_time");
    set_setting(settings, "deliver_policy", json_of("by_start_sequence"));
    set_setting(settings, "opt_start_seq", std::to_string(first));
    const auto is_allowed = [this](const std::string& operation) { return may_request(operation); };
    if (std::ranges::none_of(creating_operations(consumer_name, settings), is_allowed) || !may_request("CONSUMER.DELETE." + path))
        throw sdk::rejected("this user may not delete and create the consumer \"", consumer_name, "\"; recreate it at sequence ", first,
                            ": ", refusal_);
    const auto require_success = [&](const json_value& response) {
        if (!response.find("error")) return;
        throw sdk::disconnected("cannot recreate the consumer \"", consumer_name, "\": ", at(response, "error.description").text);
    };
    require_success(request("CONSUMER.DELETE." + path));
    const std::optional<json_value> created = put_consumer(consumer_name, settings);
    if (!created) throw refused();
    require_success(*created);
}

consumer_info jetstream::consumer(const std::string& name) { return read_consumer(describe_consumer(name)); }

bool is_long_ack_subject(std::string_view ack_subject) noexcept { return std::ranges::count(ack_subject, '.') != 8; }

delivery delivery_of(std::string_view rest) noexcept {
    const auto next = [&] {
        const std::string_view token = rest.substr(0, rest.find('.'));
        rest.remove_prefix(std::min(rest.size(), token.size() + 1));
        return token;
    };
    for (int before = is_long_ack_subject(rest) ? 6 : 4; before > 0; --before) next();
    const auto count = broker::number_in<std::uint32_t>(next());
    const auto sequence = broker::number_in<std::uint64_t>(next());
    const auto number = broker::number_in<std::int64_t>(next());
    return {sequence.value_or(0), count.value_or(0), broker::number_in<std::int64_t>(next()).value_or(0), number.value_or(0)};
}

}  // namespace mqb::nats
