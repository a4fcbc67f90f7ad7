#include "type_hints.hpp"

#include "codec.hpp"
#include "json_tree.hpp"

#include <bit>
#include <cmath>

namespace mqb::schema_registry {

namespace {

// Digests travel between hosts, so they cannot use std::hash.
std::uint64_t mixed(std::uint64_t digest, std::uint64_t value) noexcept {
    return std::rotl((digest ^ value) * 0x9e3779b97f4a7c15U, 29) + 1;
}

std::uint64_t mixed(std::uint64_t digest, std::string_view text) noexcept {
    for (const char byte : text) digest = mixed(digest, static_cast<unsigned char>(byte));
    return digest;
}

// It ignores what a JSON library may change: the order of members and the spelling of numbers.
std::uint64_t digest_of(const sdk::json_value& value) {
    std::uint64_t digest = mixed(static_cast<std::uint64_t>(value.kind) * 2, value.boolean ? 1U : 0U);
    if (const auto integer = value.as_integer<std::int64_t>()) return mixed(digest, static_cast<std::uint64_t>(*integer));
    if (const auto real = value.as_double()) {
        const bool is_integer = std::abs(*real) < 0x1p63 && *real == std::trunc(*real);
        if (!is_integer) return mixed(digest, std::bit_cast<std::uint64_t>(*real));
        return mixed(digest, static_cast<std::uint64_t>(static_cast<std::int64_t>(*real)));
    }
    for (const sdk::json_value& item : value.items) digest = mixed(digest, digest_of(item));
    for (const sdk::json_member& member : value.members) digest += mixed(digest_of(member.value), member.name);
    return mixed(digest, value.text);
}

}  // namespace

void json_path::step::append_to(std::string& pointer) const {
    if (parent_) parent_->append_to(pointer);
    pointer += '/';
    if (index_) pointer += std::to_string(*index_);
    for (const char character : name_) {
        if (character == '~' || character == '/')
            pointer += character == '~' ? "~0" : "~1";
        else
            pointer += character;
    }
}

std::string json_path::pointer() const {
    std::string text;
    if (last_) last_->append_to(text);
    return text;
}

void hint_writer::add(std::string_view key, std::string_view value) {
    text_ += text_.empty() ? '{' : ',';
    sdk::append_json_text(text_, key);
    text_ += ':';
    sdk::append_json_text(text_, value);
    has_overflowed_ = text_.size() > max_hint_bytes;
}

void hint_writer::add_type(const json_path& path, std::string_view name) {
    if (!has_overflowed_) add(path.pointer(), name);
}

void hint_writer::add_array(const json_path& path, std::string_view json) try {
    if (!has_overflowed_) add('#' + path.pointer(), std::to_string(digest_of(read_json_tree(json))));
} catch (const invalid&) { has_overflowed_ = true; }

std::string hint_writer::text() const {
    if (has_overflowed_) return std::string(hints_overflow);
    return text_.empty() ? text_ : text_ + '}';
}

type_hints::type_hints(std::string_view text) {
    constexpr const char* malformed = "the metadata schema_registry.types must be a JSON object that maps JSON pointers to type names";
    if (text.empty()) return;
    if (text == hints_overflow) throw invalid("the decoded record needed more than 4 MiB of metadata to be encoded without a change");
    sdk::json_value object;
    try {
        object = read_json_tree(text);
    } catch (const invalid&) { throw invalid(malformed); }
    if (!object.is(sdk::json_kind::object)) throw invalid(malformed);
    for (sdk::json_member& member : object.members) {
        if (!member.value.is(sdk::json_kind::text)) throw invalid(malformed);
        entries_[std::move(member.name)] = std::move(member.value.text);
    }
}

std::string_view type_hints::type_at(const std::string& pointer) const {
    const auto entry = entries_.find(pointer);
    return entry == entries_.end() ? std::string_view() : entry->second;
}

bool type_hints::has_changed(const std::string& pointer, const sdk::json_value& array) {
    const auto entry = entries_.find('#' + pointer);
    if (entry == entries_.end()) return false;
    std::string& digest = digests_[&array];
    if (digest.empty()) digest = std::to_string(digest_of(array));
    return digest != entry->second;
}

}  // namespace mqb::schema_registry
