#include "envelope_reader.hpp"

#include <mqb/base/json_scanner.hpp>
#include <mqb/sdk/base64.hpp>

#include <optional>

#include "excerpt.hpp"
#include "formats/json/json_children.hpp"
#include "formats/json/json_string.hpp"
#include "json/text.hpp"
#include "plain_envelope.hpp"
#include "repeated_keys.hpp"

namespace mqb::formats {
namespace {

// The members of an envelope as they stand in the line.
struct members {
    std::optional<std::string_view> id, payload, payload_base64, metadata;
};

// Finds the members; an answer is the reason why the line is no envelope.
std::string_view find_members(std::string_view line, members& found, std::string& ignored) {
    bool repeats_key = false;
    const base::scanned_json scanned = scan_json_children(line, [&](std::string_view key, std::string_view value) {
        std::optional<std::string_view>* slot = key == "message_id"       ? &found.id
                                                : key == "payload"        ? &found.payload
                                                : key == "payload_base64" ? &found.payload_base64
                                                : key == "metadata"       ? &found.metadata
                                                                          : nullptr;
        if (slot == nullptr) {
            if (ignored.size() < 200) ignored.append(ignored.empty() ? "'" : ", '").append(excerpt(key)).push_back('\'');
            return;
        }
        repeats_key = repeats_key || slot->has_value();
        *slot = value;
    });
    if (!scanned) return "it is not JSON";
    if (!scanned.value.starts_with('{')) return "it is not an object";
    if (repeats_key) return "it repeats a key";
    if (!found.id) return "it has no `message_id`";
    if (!found.payload && !found.payload_base64) return "it has no `payload`";
    if (found.payload && found.payload_base64) return "it has both `payload` and `payload_base64`";
    return {};
}

// `to` is scratch for a text with escapes.
std::optional<sdk::message_id> read_id(std::string_view value, char* to) {
    if (const auto inside = string_inside(value))
        return sdk::id_from_text({to, static_cast<std::size_t>(json::put_unescaped(to, *inside) - to)});
    if (!value.starts_with('{')) return sdk::id_from_digits(value, 10);
    std::optional<std::string_view> hex;
    std::size_t count = 0;
    scan_json_children(value, [&](std::string_view key, std::string_view member) {
        ++count;
        hex = count == 1 && key == "$oid" ? string_inside(member) : std::nullopt;
    });
    return hex ? sdk::id_from_digits(*hex, 16) : std::nullopt;
}

// An array of whole numbers 0..255: how many bytes they are.
std::optional<std::size_t> read_byte_array(std::string_view value, char* to) {
    if (!value.starts_with('[')) return std::nullopt;
    std::size_t size = 0;
    bool has_only_bytes = true;
    scan_json_children(value, [&](std::string_view, std::string_view element) {
        const auto byte = base::parse_integer<std::uint8_t>(element);
        has_only_bytes = has_only_bytes && byte;
        if (has_only_bytes) to[size++] = static_cast<char>(*byte);
    });
    return has_only_bytes ? std::optional(size) : std::nullopt;
}

struct metadata_read {
    char* end;
    bool says_bytes = false;
};

// Writes the block; nothing when it is not an object of texts that a block can hold. The mark for bytes and source positions are
// left out.
std::optional<metadata_read> read_metadata(std::string_view value, char* to) {
    if (!value.starts_with('{')) return std::nullopt;
    metadata_read read{to};
    std::size_t entries = 0;
    const auto add_entry = [&](std::string_view name, std::string_view member) {
        const auto text = string_inside(member);
        if (!text) return false;
        char* const key_at = read.end + entry_head;
        const std::string_view stored(key_at, json::put_unescaped(key_at, name));
        const std::string_view key(key_at, restored_key(stored).size());
        std::memmove(key_at, stored.data() + stored.size() - key.size(), key.size());
        char* const value_at = key_at + key.size();
        const std::string_view meaning(value_at, static_cast<std::size_t>(json::put_unescaped(value_at, *text) - value_at));
        if (key.empty() || key.size() > UINT16_MAX || key.find('\0') != std::string_view::npos) return false;
        if (key.starts_with(source_prefix)) return true;
        if (key == payload_bytes_key && meaning == "1") {
            read.says_bytes = true;
            return true;
        }
        if (++entries > MQB_META_MAX_ENTRIES) return false;
        put_entry_head(read.end, key.size(), meaning.size());
        read.end = value_at + meaning.size();
        return true;
    };
    bool is_valid = true;
    scan_json_children(value, [&](std::string_view name, std::string_view member) { is_valid = is_valid && add_entry(name, member); });
    if (!is_valid || static_cast<std::size_t>(read.end - to) > MQB_META_MAX_SIZE) return std::nullopt;
    return read;
}

envelope whole_line(std::string_view line, char* to, std::string_view why) noexcept {
    constexpr std::string_view key = original_format_key, value = "raw";
    std::memcpy(to, line.data(), line.size());
    char* const block = to + line.size();
    put_entry_head(block, key.size(), value.size());
    std::memcpy(block + entry_head, key.data(), key.size());
    std::memcpy(block + entry_head + key.size(), value.data(), value.size());
    envelope raw;
    raw.payload = {to, line.size()};
    raw.metadata = {block, entry_head + key.size() + value.size()};
    raw.why_raw = why;
    return raw;
}

}  // namespace

envelope envelope_reader::read(std::string_view line, char* to) {
    if (format_ != record_format::envelope_json)
        if (const auto plain = read_plain_envelope(line, to)) return *plain;
    return read_any(line, to);
}

envelope envelope_reader::read_any(std::string_view line, char* to) {
    members found;
    ignored_.clear();
    if (const auto why = find_members(line, found, ignored_); !why.empty()) return whole_line(line, to, why);

    envelope read;
    const auto id = read_id(*found.id, to);
    if (!id) return whole_line(line, to, "its `message_id` is not valid");
    read.id = *id;
    read.ignored_keys = ignored_;

    // Metadata first: it says what an array in `payload` is.
    metadata_read metadata{to};
    if (found.metadata) {
        const auto block = read_metadata(*found.metadata, to);
        if (!block)
            return whole_line(line, to,
                              "its `metadata` is not an object of at most 4096 strings and 16 MiB, with keys of 1 to 65535 bytes");
        metadata = *block;
        read.metadata = {to, static_cast<std::size_t>(block->end - to)};
    }

    char* const payload_at = metadata.end;
    std::optional<std::size_t> size;
    if (found.payload_base64) {
        if (const auto inside = string_inside(*found.payload_base64)) {
            char* const text = payload_at + inside->size();
            size = sdk::read_base64(payload_at, {text, static_cast<std::size_t>(json::put_unescaped(text, *inside) - text)});
        }
        if (!size) return whole_line(line, to, "its `payload_base64` is not base64");
    } else if (const auto inside = string_inside(*found.payload); inside && format_ != record_format::envelope_json) {
        size = static_cast<std::size_t>(json::put_unescaped(payload_at, *inside) - payload_at);
    } else if (metadata.says_bytes || format_ != record_format::envelope_json) {
        size = read_byte_array(*found.payload, payload_at);
    }
    if (!size) {
        std::memcpy(payload_at, found.payload->data(), found.payload->size());
        size = found.payload->size();
    }
    read.payload = {payload_at, *size};
    return read;
}

}  // namespace mqb::formats
