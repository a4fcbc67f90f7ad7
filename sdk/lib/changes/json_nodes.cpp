#include "json_nodes.hpp"

#include <mqb/sdk/status.hpp>

#include <simdjson.h>

#include <algorithm>
#include <memory_resource>

namespace mqb::changes {

namespace ondemand = simdjson::ondemand;

json_node member(const json_nodes& members, std::string_view name) noexcept {
    const auto found = std::ranges::find(members, name, &json_node::name);
    return found == members.end() ? json_node{} : *found;
}

bool is_number_text(std::string_view text) noexcept {
    const auto skip = [&](std::string_view characters, std::size_t limit) {
        const std::size_t count = std::min({text.find_first_not_of(characters), text.size(), limit});
        text.remove_prefix(count);
        return count != 0;
    };
    const auto skip_digits = [&] { return skip("0123456789", text.size()); };
    skip("-", 1);
    if (!skip("0", 1) && !skip_digits()) return false;
    if (skip(".", 1) && !skip_digits()) return false;
    if (!skip("eE", 1)) return text.empty();
    skip("+-", 1);
    return skip_digits() && text.empty();
}

// simdjson needs padding, so it reads a copy, and positions in the copy are translated back to the original.
struct json_parser::buffers {
    ondemand::parser parser;
    std::pmr::monotonic_buffer_resource strings;
    std::string copy;
    std::string_view original;

    std::string_view keep(std::string_view text) {
        char* const kept = static_cast<char*>(strings.allocate(text.size() + 1, 1));
        return {kept, text.copy(kept, text.size())};
    }

    std::string_view in_original(std::string_view token) const {
        const auto offset = static_cast<std::size_t>(token.data() - copy.data()) - 1;
        if (offset >= original.size()) throw simdjson::simdjson_error(simdjson::TAPE_ERROR);
        return original.substr(offset, token.find_last_not_of(" \t\r\n") + 1);
    }

    json_node node_of(std::string_view name, ondemand::value value) {
        const ondemand::json_type type = value.type();
        if (type == ondemand::json_type::object || type == ondemand::json_type::array) {
            const bool is_object = type == ondemand::json_type::object;
            const std::string_view raw = in_original(simdjson::to_json_string(value));
            if (!raw.ends_with(is_object ? '}' : ']')) throw simdjson::simdjson_error(simdjson::TAPE_ERROR);
            return {name, raw, raw, is_object ? sdk::json_kind::object : sdk::json_kind::array};
        }
        const std::string_view raw = in_original(value.raw_json_token());
        if (type == ondemand::json_type::string) return {name, raw, keep(value.get_string()), sdk::json_kind::text};
        if (raw == "null") return {name, raw, raw, sdk::json_kind::null};
        if (raw == "true" || raw == "false") return {name, raw, raw, sdk::json_kind::boolean};
        if (!is_number_text(raw)) throw simdjson::simdjson_error(simdjson::TAPE_ERROR);
        return {name, raw, raw, sdk::json_kind::number};
    }

    // `content` is what stands between the brackets.
    json_nodes read(std::string_view content, bool is_object) {
        original = content;
        copy.assign(is_object ? "{" : "[").append(content).append(is_object ? "}" : "]");
        copy.append(simdjson::SIMDJSON_PADDING, ' ');
        ondemand::document document = parser.iterate(copy.data(), content.size() + 2, copy.size());
        json_nodes nodes;
        if (is_object) {
            for (ondemand::field field : document.get_object()) {
                const std::string_view name = keep(field.unescaped_key());
                nodes.push_back(node_of(name, field.value()));
            }
        } else {
            for (const ondemand::value element : document.get_array()) nodes.push_back(node_of({}, element));
        }
        if (document.current_location().error() == simdjson::SUCCESS) throw simdjson::simdjson_error(simdjson::TAPE_ERROR);
        return nodes;
    }
};

json_parser::json_parser() : buffers_(std::make_unique<buffers>()) {}
json_parser::~json_parser() = default;

json_node json_parser::parse(std::string_view text) try {
    const json_nodes values = buffers_->read(text, false);
    return values.size() == 1 ? values.front() : json_node{};
} catch (const simdjson::simdjson_error&) { return {}; }

json_nodes json_parser::children(const json_node& parent) try {
    if (!parent.is_object() && !parent.is_array()) return {};
    return buffers_->read(parent.raw.substr(1, parent.raw.size() - 2), parent.is_object());
} catch (const simdjson::simdjson_error& error) { throw sdk::rejected("the JSON is malformed: ", error.what()); }

void json_parser::clear() {
    constexpr std::size_t max_kept_capacity = 1 << 20;
    if (buffers_->copy.capacity() > max_kept_capacity) buffers_ = std::make_unique<buffers>();
    buffers_->strings.release();
}

void begin_element(std::string& json) {
    if (!json.ends_with('{') && !json.ends_with('[')) json += ',';
}

void begin_member(std::string& json, std::string_view name) {
    begin_element(json);
    sdk::append_json_text(json, name);
    json += ':';
}

}  // namespace mqb::changes
