#include "queue_limits.hpp"

#include "support/rabbitmq_limits.hpp"

namespace mqb::amqp {

namespace {

// What is in single quotes at the first quote after `label`.
std::optional<std::string_view> quoted_after(std::string_view text, std::string_view label) {
    const std::size_t open = text.find('\'', text.find(label));
    const std::size_t close = open == text.npos ? open : text.find('\'', open + 1);
    if (close == text.npos) return std::nullopt;
    return text.substr(open + 1, close - open - 1);
}

}  // namespace

void warn_of_queue_limits(sdk::host_ref host, std::string_view queue, const arguments& declared) {
    support::queue_argument_texts texts;
    for (const auto& [name, value] : declared) {
        const auto number = value.as_integer<std::int64_t>();
        texts[name] = number ? std::to_string(*number) : value.text;
    }
    support::warn_of_queue_limits(host, queue, texts);
}

// As in: inequivalent arg 'x-max-length' for queue 'q' in vhost '/': received none but current is the value '50' of type 'signedint'
bool adopt_difference(std::string_view refusal, arguments& declared) {
    const auto name = quoted_after(refusal, "inequivalent arg ");
    const auto value = quoted_after(refusal, " but current is ");
    if (!name || !value || !name->starts_with("x-")) return false;
    const bool is_scalar = *value == "true" || *value == "false" || broker::number_in<std::int64_t>(*value);
    std::string json;
    if (is_scalar && !refusal.ends_with("'longstr'"))
        json = *value;
    else
        sdk::append_json_text(json, *value);
    return declared.emplace(*name, sdk::parse_json(json)).second;
}

}  // namespace mqb::amqp
