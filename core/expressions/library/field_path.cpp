#include "core/expressions/library/field_path.hpp"

#include <charconv>

namespace mqb::core::expressions::collections {

namespace {

std::optional<std::int64_t> segment_index(std::string_view digits) noexcept {
    std::int64_t index = 0;
    const char* const end = digits.data() + digits.size();
    const auto result = std::from_chars(digits.data(), end, index);
    if (result.ec != std::errc{} || result.ptr != end) return std::nullopt;
    return index;
}

std::optional<path_segment> take_bracket_segment(std::string_view& rest) {
    const std::size_t end = rest.find(']');
    if (end == std::string_view::npos) return std::nullopt;
    const std::string_view content = rest.substr(1, end - 1);
    rest.remove_prefix(end + 1);
    if (content.empty() || content == "*") return path_segment{path_segment::form::any_child};
    const auto index = segment_index(content);
    if (!index) return std::nullopt;
    return path_segment{path_segment::form::index, content, index};
}

std::optional<path_segment> take_name_segment(std::string_view& rest) {
    const std::string_view start = rest;
    const std::string_view name{rest.begin(), std::ranges::find_if(rest, [](char sign) { return sign == '.' || sign == '['; })};
    rest.remove_prefix(name.size());
    if (name == "*") return path_segment{path_segment::form::any_child};
    if (name == "**") return path_segment{path_segment::form::any_depth};
    // A pattern such as "secret_*" must not pass for a name that matches nothing.
    if (name.empty() || name.find('*') != std::string_view::npos) return std::nullopt;
    return path_segment{path_segment::form::name, name, segment_index(name), rest.empty() ? std::string_view{} : start};
}

path_segment literal_segment(const call& c, const value& key) {
    const auto index = key.is_number() ? whole(c.by.number_of(c.at, key)) : std::nullopt;
    if (!index && !key.is_text())
        c.by.fail(c.at, "a path must be a string such as \"a.b\" or an array of keys and integers, but has a value of type " +
                            std::string{type_name(key.what)});
    return {index ? path_segment::form::index : path_segment::form::name, c.by.key_of(c.at, key), index};
}

std::span<path_segment> segment_storage(std::size_t count, arena& memory, std::span<path_segment> room) {
    return count <= room.size() ? room.first(count) : memory.array<path_segment>(count);
}

}  // namespace

std::optional<std::size_t> path_segment::position_in(std::size_t size) const noexcept {
    if (!index) return std::nullopt;
    const auto length = static_cast<std::int64_t>(size);
    if (*index < -length || *index >= length) return std::nullopt;
    return static_cast<std::size_t>(*index < 0 ? *index + length : *index);
}

field_path parse_field_path(std::string_view text, arena& memory, std::span<path_segment> room) {
    if (text.starts_with("$.")) text.remove_prefix(2);
    if (text.starts_with("$root.")) text.remove_prefix(6);
    const auto separators = static_cast<std::size_t>(std::ranges::count_if(text, [](char sign) { return sign == '.' || sign == '['; }));
    if (text.empty() || separators >= json_document::deepest) return {};
    const auto segments = segment_storage(separators + 1, memory, room);
    std::size_t count = 0;
    while (!text.empty()) {
        const bool is_bracket = text.front() == '[';
        if (!is_bracket && count != 0) {
            if (text.front() != '.') return {};
            text.remove_prefix(1);
        }
        const auto segment = is_bracket ? take_bracket_segment(text) : take_name_segment(text);
        if (!segment) return {};
        if (segment->what == path_segment::form::any_depth && (count != 0 || text.empty())) return {};
        segments[count++] = *segment;
    }
    return segments.first(count);
}

std::string invalid_path_message(std::string_view text) {
    return '"' + abbreviated(text) + R"(" is not a path; write "a.b", "a[0]", "a[*].b", "**.b" or an array of literal keys)";
}

field_path field_path_of(const call& c, const value& source, std::span<path_segment> room) {
    if (source.is_text()) {
        c.by.spend(c.at, 1 + source.text.size / 8);
        const std::string_view spelling = c.by.text_of(source);
        const field_path segments = parse_field_path(spelling, c.by.memory(), room);
        if (segments.empty()) c.by.fail(c.at, invalid_path_message(spelling));
        return segments;
    }
    const auto parts = source.is_list() ? elements(c, source) : std::span{&source, 1};
    if (parts.empty()) c.by.fail(c.at, "a path must not be empty");
    const auto segments = segment_storage(parts.size(), c.by.memory(), room);
    for (std::size_t i = 0; i < parts.size(); ++i) segments[i] = literal_segment(c, parts[i]);
    return segments;
}

bool has_wildcard(field_path segments) noexcept {
    return std::ranges::any_of(segments, [](const path_segment& segment) {
        return segment.what == path_segment::form::any_child || segment.what == path_segment::form::any_depth;
    });
}

}  // namespace mqb::core::expressions::collections
