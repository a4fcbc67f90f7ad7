#include "core/stateful/request_parts.hpp"

#include "core/expressions/evaluator.hpp"
#include "core/schema/component_description.hpp"
#include "core/templates/expression_token.hpp"
#include "core/templates/template_code.hpp"
#include "core/text/lenient_json.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

// A condition that cannot be evaluated holds.
bool declares_part(const boost::json::value& request, std::string_view part, const std::string& config, bool by_default) {
    const boost::json::value& declared = lenient::member(request, part);
    if (!declared.is_string()) return declared.is_bool() ? declared.get_bool() : by_default;
    const auto condition = expressions::compile(lenient::text(request, part), expressions::purpose::filter);
    if (!condition) return true;
    const buffer options{reinterpret_cast<const std::uint8_t*>(config.data()), config.size(), nullptr};
    const auto holds = expressions::evaluator{}.holds(*condition, options, buffer{});
    return !holds || *holds;
}

// Every string is searched, because some plugins read their tokens themselves.
void add_tokens_of_text(std::string_view text, request_parts& parts) {
    for (std::size_t start = text.find("${"); start != std::string_view::npos; start = text.find("${")) {
        text.remove_prefix(start);
        const std::size_t end = templates::token_end(text);
        if (end == std::string_view::npos) return;
        auto token = templates::compile(text.substr(0, end + 1), templates::escaping::json);
        if (!token) parts.has_payload = parts.has_metadata = true;
        const bool is_token = token && !token->is_constant();
        if (is_token) parts.tokens.push_back(std::move(*token));
        text.remove_prefix(is_token ? end + 1 : 2);
    }
}

void add_tokens(const boost::json::value& option, request_parts& parts) {
    if (const auto* text = option.if_string()) add_tokens_of_text({text->data(), text->size()}, parts);
    if (const auto* items = option.if_array())
        for (const boost::json::value& item : *items) add_tokens(item, parts);
    if (const auto* members = option.if_object())
        for (const auto& member : *members) add_tokens(member.value(), parts);
}

// Such a step, like `retry`, neither changes a request nor answers it.
bool passes_requests_on(const middleware_definition& step, const CustomMiddlewareFactory& steps) {
    const component_traits traits = step_traits(step, steps);
    return traits.keeps_payload && traits.in_comparison == "omit" && step.nested.empty();
}

// For a component that may read anything. Only its options can make it read the id or the source.
void add_mentioned_parts(const std::string& options, request_parts& parts) {
    parts.has_source_metadata |= options.contains("mqb.src.") || options.contains("$meta");
    parts.has_id |= options.contains("$id");
    add_tokens(lenient::parse(options), parts);
}

bool may_read_record_key(const templates::text_template& token) {
    const templates::template_part& part = token.internal().parts.front();
    if (part.from == templates::token_source::expression) return token.source().contains("meta");
    return part.from == templates::token_source::metadata && part.text == "key";
}

// A record's key identifies its payload, so it would make the cache useless for an endpoint that gets the metadata but no payload.
// It is removed rather than ignored, because it can also be a caller's credential.
bool can_omit_record_key(const endpoint_definition& endpoint, const request_parts& parts) {
    if (parts.has_payload || !parts.has_metadata || parts.has_source_metadata) return false;
    const auto may_read_metadata = [](const middleware_definition& step) {
        return step.config.contains("meta") || step.when.contains("meta");
    };
    return std::ranges::none_of(parts.tokens, may_read_record_key) && std::ranges::none_of(endpoint.middlewares, may_read_metadata);
}

class part_finder {
public:
    part_finder(const CustomEndpointFactory& endpoints, const CustomMiddlewareFactory& steps) : endpoints_(endpoints), steps_(steps) {}

    // Adds what the endpoint, its steps and everything inside them can read beyond the payload and the ordinary metadata.
    void add_all(const endpoint_definition& endpoint, request_parts& parts) const {
        const auto factory = endpoints_.find(endpoint.type);
        const boost::json::value& request = declared_request(description_of(factory));
        parts.has_source_metadata |= declares_part(request, "source_metadata", endpoint.config, false);
        add_mentioned_parts(endpoint.config, parts);
        for (const nested_definition& inner : endpoint.nested) add_all(inner.endpoint, parts);
        for (const middleware_definition& step : endpoint.middlewares) {
            if (passes_requests_on(step, steps_)) continue;
            add_mentioned_parts(step.config, parts);
            add_mentioned_parts(step.when, parts);
            for (const nested_definition& inner : step.nested) add_all(inner.endpoint, parts);
        }
    }

private:
    const CustomEndpointFactory& endpoints_;
    const CustomMiddlewareFactory& steps_;
};

}  // namespace

request_parts request_parts_of(const endpoint_definition& endpoint, const CustomEndpointFactory& endpoints,
                               const CustomMiddlewareFactory& steps) {
    request_parts parts;
    const auto is_passive = [&](const middleware_definition& step) { return passes_requests_on(step, steps); };
    if (!endpoint.nested.empty() || !std::ranges::all_of(endpoint.middlewares, is_passive)) {
        part_finder{endpoints, steps}.add_all(endpoint, parts);
        // The other tokens follow from the parts that count already.
        std::erase_if(parts.tokens, [](const templates::text_template& token) {
            return !token.generates() && token.internal().parts.front().from != templates::token_source::message_id;
        });
        return parts;
    }
    const auto factory = endpoints.find(endpoint.type);
    const boost::json::value& request = declared_request(description_of(factory));
    parts.has_payload = declares_part(request, "payload", endpoint.config, true);
    parts.has_metadata = declares_part(request, "metadata", endpoint.config, true);
    parts.has_source_metadata = declares_part(request, "source_metadata", endpoint.config, false);
    parts.ignored_keys = lenient::texts(request, "ignored_keys");
    add_tokens(lenient::parse(endpoint.config), parts);
    parts.omits_record_key = can_omit_record_key(endpoint, parts);
    return parts;
}

}  // namespace mqb::core
