#include "core/stateful/payload_path.hpp"

#include "core/expressions/indexed_name.hpp"
#include "core/expressions/json_text.hpp"
#include "core/expressions/notation.hpp"

#include <mqb/base/base64.hpp>
#include <mqb/base/json_scanner.hpp>
#include <mqb/base/utf8.hpp>

#include <algorithm>
#include <charconv>

namespace mqb::core {

std::optional<payload_path> payload_path::read(std::string_view text) {
    payload_path out;
    out.text_ = text;
    if (text == "$") return out;
    if (text.starts_with("$.")) text.remove_prefix(2);
    if (expressions::notation_of(text) != expressions::notation::path) return {};
    for (std::size_t dot = 0; dot != text.npos; text.remove_prefix(dot + 1)) {
        dot = text.find('.');
        const auto [name, indexes] = expressions::split_indexes(text.substr(0, dot));
        if (name.empty() || name.find_first_of("[]") != name.npos) return {};
        out.names_.emplace_back(name);
        for (const std::uint32_t index : indexes) out.names_.push_back(std::to_string(index));
    }
    return out;
}

bool payload_path::meets(const payload_path& other) const noexcept {
    const auto [mine, theirs] = std::ranges::mismatch(names_, other.names_);
    return mine == names_.end() || theirs == other.names_.end();
}

expressions::value payload_path::in(const expressions::json_document& document) const {
    std::uint32_t place = 0;
    for (const std::string& name : names_) {
        std::uint64_t index = UINT64_MAX;
        const char* const end = name.data() + name.size();
        if (document.is_list(place) && std::from_chars(name.data(), end, index).ptr == end)
            place = document.place_of_element(place, index);
        else
            place = document.is_object(place) ? document.place_of_member(place, name) : 0;
        if (place == 0) return {};
    }
    return document.at(place);
}

std::optional<payload_path::gap> payload_path::gap_in(const expressions::json_document& document, std::string_view text) const {
    std::uint32_t place = 0;
    for (std::size_t known = 0;; ++known) {
        const std::string_view here = document.raw(place);
        const auto from = static_cast<std::size_t>(here.data() - text.data()), to = from + here.size();
        if (known == names_.size() || (known > 0 && here == "null")) return gap{from, to, known};
        if (!document.is_object(place)) return {};
        const std::uint32_t next = document.place_of_member(place, names_[known]);
        if (next == 0) return gap{to - 1, to - 1, known, true, document.extent(place) == 1};
        place = next;
    }
}

void payload_path::fill(const gap& where, std::string_view text, std::string_view json, std::string& out) const {
    out.reserve(text.size() + json.size() + text_.size() + 5 * names_.size());
    out.assign(base::without_byte_order_mark(text.substr(0, where.from)));
    for (std::size_t i = where.known; i < names_.size(); ++i) {
        if (i > where.known || !where.is_member)
            out += '{';
        else if (!where.is_first)
            out += ',';
        expressions::append_json(out, names_[i]);
        out += ':';
    }
    out.append(json).append(names_.size() - where.known - where.is_member, '}').append(text.substr(where.to));
}

std::string why_unreadable(std::string_view payload, expressions::json_document& reader) try {
    return reader.read(payload).empty() ? std::string{} : "the payload is not valid JSON: " + reader.fault();
} catch (const std::bad_alloc&) {
    constexpr std::size_t max_blameless_bytes = 1 << 20;
    if (payload.size() <= max_blameless_bytes) throw;
    return "there is not enough memory to read the payload as JSON";
}

std::string as_json(const buffer& payload, expressions::json_document&) {
    if (payload.is_null()) return "null";
    if (const base::scanned_json scanned = base::scan_json(payload.text())) return std::string{scanned.value};
    std::string out, readable;
    base::append_as_utf8(payload.text(), readable);
    if (readable == payload.text()) return expressions::append_json(out, readable), out;
    base::append_base64(out = R"({"payload_base64":")", payload.text());
    return out + "\"}";
}

}  // namespace mqb::core
