#include "core/stateful/request_key.hpp"

#include "core/metadata_edit.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

bool is_keyed_entry(const request_parts& parts, std::string_view name) {
    if (name.starts_with("mqb.src.")) return parts.has_source_metadata;
    return parts.has_metadata && !std::ranges::contains(parts.ignored_keys, name);
}

template <class Predicate>
void append_entries(std::string& key, const buffer& metadata, const Predicate& counts) {
    const auto kept_name = [&](std::string_view name) { return counts(name) ? name : std::string_view{}; };
    append_key_text(key, rekeyed(metadata, kept_name).get().text());
}

void append_payload(std::string& key, const message& request) {
    key += request.payload.is_null() ? 'n' : 'p';
    append_key_text(key, request.payload.text());
}

bool has_indexes(const templates::path_step& step) { return step.name.ends_with(']'); }

void append_id(std::string& key, const message& request) { key.append(request.id.begin(), request.id.end()); }

}  // namespace

void append_key_text(std::string& key, std::string_view text) { key.append(std::to_string(text.size())).append(1, ':').append(text); }

bool request_key_builder::append(std::string& key, const request_parts& parts, const message& request) {
    if (parts.has_payload) append_payload(key, request);
    if (parts.has_id) append_id(key, request);
    if (parts.has_metadata || parts.has_source_metadata)
        append_entries(key, request.metadata, [&](std::string_view name) { return is_keyed_entry(parts, name); });
    document_.pin(request.payload.text());
    const bool is_usable = std::ranges::all_of(parts.tokens, [&](const auto& token) { return append_token(key, token, request); });
    document_.pin({});
    document_.shrink();
    renderer_.trim();
    return is_usable;
}

bool request_key_builder::append_token(std::string& key, const templates::text_template& token, const message& request) {
    using enum templates::token_source;
    const templates::template_part& part = token.internal().parts.front();
    switch (part.from) {
        case uuid:
        case random_uuid: return true;  // it only identifies the request
        case message_id: append_id(key, request); return true;
        case message_payload: append_payload(key, request); return true;
        case payload_field:
            if (std::ranges::any_of(part.path, has_indexes)) break;  // only the renderer reads `items[0]`
            append_field(key, part, request.payload.text());
            return true;
        case metadata: append_entries(key, request.metadata, [&](std::string_view name) { return name == part.text; }); return true;
        default: break;
    }
    text_.clear();
    const templates::rendering result = renderer_.append(text_, token, request);
    append_key_text(key, text_);
    return result.is_whole();
}

void request_key_builder::append_field(std::string& key, const templates::template_part& token, std::string_view payload) {
    if (!document_.read(payload).empty()) return append_key_text(key, payload);
    std::uint32_t place = 0;
    for (const templates::path_step& step : token.path) {
        if (!document_.is_object(place) && !document_.is_list(place)) break;
        key += '.';  // so that the path `a.b` tells {"a":7} from {"a":{"b":7}}
        place = document_.is_object(place) ? document_.place_of_member(place, step.name) : document_.place_of_element(place, step.index);
        if (place == 0) return append_key_text(key, {});
    }
    append_key_text(key, document_.raw(place));
}

std::vector<std::string> keyed_metadata(const request_parts& parts, const message& request) {
    std::vector<std::string> names;
    const auto note = [&](std::string_view name) {
        if (is_keyed_entry(parts, name)) names.emplace_back(name);
        return std::string_view{};
    };
    (void)rekeyed(request.metadata, note);
    return names;
}

}  // namespace mqb::core
