#include "host/state/letter_stamp.hpp"

#include "core/expressions/library/digests.hpp"
#include "host/state/metadata_entry.hpp"

#include <chrono>

namespace mqb::state {

namespace {

constexpr std::uint8_t stamp_type = 255;
constexpr std::uint32_t position_kind = 1;
constexpr std::uint32_t id_kind = 2;
constexpr std::size_t head_size = 8;
constexpr std::size_t field_size = 16;  // of a position or a hash
constexpr std::size_t position_size = head_size + 3 * field_size;
constexpr std::size_t id_size = head_size + 2 * field_size + 8;
constexpr std::string_view position_prefix = "position:";
constexpr std::string_view id_prefix = "id:";
constexpr std::chrono::milliseconds replay_retention = std::chrono::days(30);

std::string_view last_stamp(std::string_view metadata) {
    std::string_view stamp;
    metadata_walk walk{metadata};
    while (const auto entry = walk.next())
        if (entry->key == stamp_key) stamp = entry->type == metadata_type{stamp_type} ? entry->value : std::string_view{};
    return stamp;
}

std::string hash_of(std::string_view bytes) {
    namespace library = core::expressions::text_library;
    return std::string{library::compute_digest(library::digest_algorithm::sha256, bytes).view().substr(0, field_size)};
}

std::string identity_text(std::string_view prefix, std::string_view stable_fields) {
    constexpr std::string_view digits = "0123456789abcdef";
    std::string text{prefix};
    for (const char character : hash_of(stable_fields)) {
        const auto byte = static_cast<std::uint8_t>(character);
        text.append({digits[byte >> 4U], digits[byte & 15U]});
    }
    return text;
}

void append_number(std::string& to, std::uint64_t value, std::size_t size) {
    for (std::size_t i = 0; i < size; ++i) to += static_cast<char>(value >> (8 * i));
}

void append_id_stamp(std::string& metadata, std::string_view identity) {
    append_number(metadata, stamp_type, 2);
    append_number(metadata, stamp_key.size(), 2);
    append_number(metadata, id_size, 4);
    metadata += stamp_key;
    append_number(metadata, id_kind, head_size);
    metadata += hash_of(identity);
    metadata.append(field_size, '\0');  // no digest: an edited letter is still the same message
    append_number(metadata, replay_retention.count(), 8);
}

}  // namespace

std::string stamp_identity(std::string_view metadata) {
    const std::string_view stamp = last_stamp(metadata);
    if (stamp.size() < id_size) return {};
    const std::uint64_t kind = read_number(stamp, 4);
    std::string stable_fields{stamp.substr(0, head_size)};
    if (kind == id_kind) {
        stable_fields.append(stamp.substr(head_size, 2 * field_size)).append(stamp.substr(id_size));
        return identity_text(id_prefix, stable_fields);
    }
    if (kind != position_kind || stamp.size() < position_size) return {};
    const std::string_view end = stamp.substr(head_size + field_size, field_size);
    stable_fields.append(end).append(stamp.substr(position_size));
    return identity_text(position_prefix, stable_fields);
}

bool has_position_stamp(const letter& record) {
    const std::string member = '"' + std::string{stamp_key} + "\":\"" + std::string{position_prefix};
    return record.source.find(member) != std::string::npos;
}

void stamp_for_replay(const letter& record, letter_content& content) {
    std::string identity = stamp_identity(content.metadata);
    if (identity.starts_with(id_prefix)) return;
    if (identity.empty()) {
        identity = "letter:" + std::to_string(record.id) + ':' + std::to_string(record.first_at) + ':';
        identity.append(content.message_id.begin(), content.message_id.end());
    }
    append_id_stamp(content.metadata, identity);
}

}  // namespace mqb::state
