// values: the canonical keys of metadata, and their values as they are after a way through a transport that carries only text.
#pragma once

#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/metadata_text.hpp>

#include <ctime>

namespace mqb::sdk::broker {

// Threads: all [any].
namespace keys {
inline constexpr std::string_view key = "key", content_type = "content_type", content_encoding = "content_encoding",
                                  timestamp = "timestamp", expiry = "expiry", priority = "priority", persistent = "persistent",
                                  type = "type", correlation_id = "correlation_id", reply_to = "reply_to";
// `true` beside an empty payload that stands for a null one.
inline constexpr std::string_view tombstone = "mqb.kafka.tombstone";
// `raw`: it was read from something that is no envelope.
inline constexpr std::string_view original_format = "mq_bridge.original_format";
// The number of routes of a cycle that the message has passed.
inline constexpr std::string_view hops = "mqb.hops";
inline constexpr std::string_view source_prefix = "mqb.src.";
}  // namespace keys

// All of the text, and within the type.
template <class Integer>
std::optional<Integer> number_in(std::string_view text, int base = 10) noexcept {
    return mqb::base::parse_integer<Integer>(text, base);
}

inline std::optional<std::int64_t> number_of(const metadata_entry& entry) noexcept {
    return entry.as_text() ? number_in<std::int64_t>(entry.value()) : entry.as_int();
}

inline std::optional<bool> flag_of(const metadata_entry& entry) noexcept {
    return entry.as_text() == "true" || entry.as_text() == "false" ? std::optional(entry.value() == "true") : entry.as_bool();
}

// A time, or exactly the text form of one, of the years 1970 to 9999.
inline std::optional<time_point> time_of(const metadata_entry& entry) {
    constexpr std::int64_t year_10000 = 253'402'300'800;
    std::optional<time_point> time = entry.as_time();
    if (entry.as_text() && entry.value().ends_with('Z') && entry.value().size() <= 30) {
        const base::scanned_time scanned = base::scan_time(entry.value());
        if (!scanned) return {};
        time = time_point{scanned.utc_seconds(), scanned.nanoseconds()};
        std::string again;
        append_rfc3339(again, *time);
        if (again != entry.value()) return {};
    }
    return time && time->seconds >= 0 && time->seconds < year_10000 ? time : std::nullopt;
}

// The bytes of which a text is the text form. False: it is none.
inline bool decode_base64(std::string_view text, std::string& to) {
    std::string bytes(text.size() / 4 * 3, '\0');
    const std::optional<std::size_t> size = read_base64(bytes.data(), text, base64_rule::lenient);
    if (size) to.assign(bytes, 0, *size);
    return size.has_value();
}

// For a field that takes any bytes: those of bytes and texts, else the text form, which is made in `scratch`. Never null.
inline std::string_view bytes_form(const metadata_entry& entry, std::string& scratch) {
    if (entry.type() == MQB_META_BYTES || entry.type() == MQB_META_TEXT) return entry.value().empty() ? "" : entry.value();
    scratch.clear();
    append_text_form(scratch, entry);
    return scratch;
}

}  // namespace mqb::sdk::broker
