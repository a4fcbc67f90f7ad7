#include "config.hpp"

#include "client.hpp"
#include "login/diagnosis.hpp"

#include <mqb/base/text.hpp>
#include <mqb/sdk/broker/url.hpp>

namespace mqb::kafka {

namespace {

void check_name(std::string_view field, std::string_view name) {
    if (is_topic_name(name)) return;
    const bool has_wildcard = field == "topic" && name.find_first_of("*#+?") != std::string_view::npos;
    throw sdk::bad_config(field, ": \"", name, "\" is not a valid topic name: 1 to 249 of a-z A-Z 0-9 . _ -",
                          has_wildcard ? "; an input takes a regular expression that begins with ^, such as ^orders-.*" : "");
}

void check_properties(std::string_view field, const properties& all) {
    // What delivery rests on.
    const std::map<std::string_view, std::string_view> fixed{
        {"enable.auto.commit", "false"}, {"enable.partition.eof", "true"}, {"delivery.report.only.error", "false"}};
    const configuration trial(rd_kafka_conf_new());
    for (const auto& pair : all) {
        if (pair.size() != 2) throw sdk::bad_config(field, ": each entry must be [name, value]");
        if (const auto found = fixed.find(pair[0]); found != fixed.end() && found->second != pair[1])
            throw sdk::bad_config(field, ": ", pair[0], " must be ", found->second);
        if (pair[0] == "group.id") throw sdk::bad_config(field, ": set group instead of group.id");
        if (pair[0] == "transactional.id")
            throw sdk::bad_config(field,
                                  ": transactional.id: remove it; a route with require: [exactly_once] chooses its own, or takes the "
                                  "transactional_id of a Kafka input");
        if (const std::string why = set_property(trial, pair[0], pair[1]); !why.empty()) throw sdk::bad_config(field, ": ", why);
    }
}

// Kafka's own documents write the names in capitals.
void check_sasl_mechanism(std::string_view mechanism) {
    const std::string name = base::lower_case(mechanism);
    if (name != "plain" && name != "scram-sha-256" && name != "scram-sha-512")
        throw sdk::bad_config("sasl_mechanism: must be plain, scram-sha-256 or scram-sha-512");
}

void check_repeated_properties(const config& settings) {
    const auto refuse = [&](std::string_view option, std::initializer_list<std::string_view> names) {
        for (const std::string_view name : names)
            if (value_of(settings.producer_options, name) || value_of(settings.consumer_options, name))
                throw sdk::bad_config(option, ": the property ", name, " is also set; remove one of them");
    };
    if (settings.sasl_mechanism) refuse("sasl_mechanism", {"sasl.mechanism", "sasl.mechanisms"});
    if (settings.compression) refuse("compression", {"compression.type", "compression.codec"});
}

// Rewrites \d and (?:, which users know from Java's clients. librdkafka would read the first as the letter, and refuse the second.
std::string as_posix_pattern(std::string_view rest) {
    std::string result;
    const auto rewrite = [&](std::string_view from, std::string_view to) {
        if (!rest.starts_with(from)) return false;
        rest.remove_prefix(from.size());
        result += to;
        return true;
    };
    int bracket_depth = 0;  // 2 within [[:alpha:]]
    while (!rest.empty()) {
        if (rewrite("\\d", bracket_depth > 0 ? "0-9" : "[0-9]") || (bracket_depth == 0 && rewrite("(?:", "("))) continue;
        if (rest.front() == '[') ++bracket_depth;
        if (rest.front() == ']' && bracket_depth > 0) --bracket_depth;
        const std::string_view token = rest.substr(0, rest.front() == '\\' ? 2 : 1);
        rewrite(token, token);
    }
    return result;
}

}  // namespace

bool is_topic_name(std::string_view name) noexcept {
    constexpr std::string_view legal = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
    return !name.empty() && name.size() <= 249 && name != "." && name != ".." && name.find_first_not_of(legal) == name.npos;
}

std::optional<std::string_view> value_of(const properties& all, std::string_view name) noexcept {
    std::optional<std::string_view> value;
    for (const auto& pair : all)
        if (pair[0] == name) value = pair[1];
    return value;
}

std::vector<std::string> config::topics() const {
    if (topic.has_tokens() || (topic.empty() && topic.list.empty())) return {};
    std::vector<std::string> all = topic.list;
    if (all.empty()) all = topic.starts_with('^') ? topic.names() : broker::split(topic, ',');
    for (std::string& name : all) {
        if (name.starts_with('^'))
            name = as_posix_pattern(name);
        else
            check_name("topic", name);
    }
    return all;
}

void config::check(std::uint32_t side) const {
    check_shared();
    sdk::accepted_loss_ms(accept_loss_until.value_or(""));
    if (url.find('@') != url.npos) throw sdk::bad_config("url: must not contain credentials; set username and password");
    if (username.has_value() != password.has_value()) throw sdk::bad_config("username and password must be set together");
    if (sasl_mechanism && !username) throw sdk::bad_config("sasl_mechanism: needs username and password");
    if (sasl_mechanism) check_sasl_mechanism(*sasl_mechanism);
    if (!mirror && !topic.is_set() && topic.list.empty()) throw sdk::bad_config("topic: is missing; name the topic");
    if (key && key_metadata) throw sdk::bad_config("key_metadata: cannot be combined with key; remove one of them");
    const auto all = topics();
    broker::check_name_field("topic", topic, side);
    if (side == MQB_SIDE_PUBLISHER && (all.size() > 1 || topic.starts_with('^'))) throw sdk::bad_config("topic: an output takes one name");
    if (reply_topic) check_name("reply_topic", *reply_topic);
    if (!all.empty() && reply_topic == all[0])
        throw sdk::bad_config("reply_topic: must differ from topic, or each request would be its own response");
    if (request_reply && topic.has_tokens() && !reply_topic)
        throw sdk::bad_config("request_reply: needs reply_topic when topic is a template");
    if (!partition.empty() && broker::number_in<std::int32_t>(partition).value_or(-1) < 0)
        throw sdk::bad_config("partition: must be a number from 0, or a template");
    if (partitions == 0) throw sdk::bad_config("partitions: must be at least 1, or -1 for the broker's default");
    if (2 * transaction_interval() > transaction_timeout())
        throw sdk::bad_config("transaction_interval: must be at most half of transaction_timeout");
    if (uncommitted_ceiling.value_or(max_uncommitted) < max_uncommitted)
        throw sdk::bad_config("uncommitted_ceiling: is below max_uncommitted, which is ", max_uncommitted, "; raise it, or lower that");
    (void)start_position();
    if (mirror) kafka::mirror::check_endpoint(*this, side);
    check_properties("consumer_options", consumer_options);
    check_properties("producer_options", producer_options);
    check_repeated_properties(*this);
    check_login(*this, side == MQB_SIDE_PUBLISHER ? RD_KAFKA_PRODUCER : RD_KAFKA_CONSUMER);
}

}  // namespace mqb::kafka
