#include "host/state/letter_stamp.hpp"

#include "core/expressions/library/digests.hpp"
#include "host/state/metadata_entry.hpp"

#include <mqb/base/hex.hpp>

#include <algorithm>
#include <chrono>

namespace mqb::state {

namespace {

constexpr std::uint8_t stamp_type = 255;
constexpr std::uint32_t position_kind = 1;
constexpr std::uint32_t id_kind = 2;
constexpr std::uint16_t replay_flag = 1;
constexpr std::uint16_t edited_flag = 2;
constexpr std::uint16_t forced_flag = 4;
constexpr std::size_t flags_offset = 2;
constexpr std::size_t reader_offset = 3;  // older inputs leave this byte zero for the same message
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
    return std::string{prefix} + base::to_hex(hash_of(stable_fields));
}

void append_number(std::string& to, std::uint64_t value, std::size_t size) {
    for (std::size_t i = 0; i < size; ++i) to += static_cast<char>(value >> (8 * i));
}

std::string id_stamp_of(const letter& record, const letter_content& content) {
    std::string identity = "letter:" + std::to_string(record.id) + ':' + std::to_string(record.first_at) + ':';
    identity.append(content.message_id.begin(), content.message_id.end());
    std::string stamp;
    append_number(stamp, id_kind, head_size);
    stamp += hash_of(identity);
    stamp.append(field_size, '\0');  // no digest: an edited letter is still the same message
    append_number(stamp, replay_retention.count(), 8);
    return stamp;
}

std::size_t size_without_parts(std::string_view stamp) {
    if (read_number(stamp, 2) == id_kind) return id_size;
    const std::size_t names_size = read_number(stamp.substr(4), 2) + read_number(stamp.substr(6), 2);
    return std::min(stamp.size(), position_size + field_size + names_size);
}

}  // namespace

std::string stamp_identity(std::string_view metadata) {
    const std::string_view stamp = last_stamp(metadata);
    if (stamp.size() < id_size) return {};
    const std::uint64_t kind = read_number(stamp, reader_offset);
    std::string stable_fields{stamp.substr(0, head_size)};
    stable_fields[reader_offset] = '\0';
    if (kind == id_kind) {
        stable_fields.append(stamp.substr(head_size, 2 * field_size)).append(stamp.substr(id_size));
        return identity_text(id_prefix, stable_fields);
    }
    if (kind != position_kind || stamp.size() < position_size) return {};
    const std::string_view end = stamp.substr(head_size + field_size, field_size);
    stable_fields.append(end).append(stamp.substr(position_size));
    return identity_text(position_prefix, stable_fields);
}

bool has_any_stamp(const letter& record) { return record.source.find('"' + std::string{stamp_key} + "\":") != std::string::npos; }

bool has_position_stamp(const letter& record) {
    const std::string member = '"' + std::string{stamp_key} + "\":\"" + std::string{position_prefix};
    return record.source.find(member) != std::string::npos;
}

void stamp_for_replay(const letter& record, letter_content& content, bool is_forced, bool is_redirected, std::uint64_t now_ns) {
    std::string& metadata = content.metadata;
    const bool needs_id = is_redirected || stamp_identity(metadata).empty();
    std::string stamp = needs_id ? id_stamp_of(record, content) : std::string{last_stamp(metadata)};
    const bool is_edited = record.source.find(R"("edited_at":)") != std::string::npos;
    stamp[flags_offset] = static_cast<char>(replay_flag + (is_edited ? edited_flag : 0) + (is_forced ? forced_flag : 0));
    std::string age_ms;
    append_number(age_ms, (now_ns - std::min(now_ns, record.first_at)) / 1'000'000, 8);
    stamp.insert(size_without_parts(stamp), age_ms);
    append_number(metadata, stamp_type, 2);
    append_number(metadata, stamp_key.size(), 2);
    append_number(metadata, stamp.size(), 4);
    metadata.append(stamp_key).append(stamp);
}

}  // namespace mqb::state
