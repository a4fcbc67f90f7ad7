#include "http_pages/position.hpp"

#include "http_pages/json_text.hpp"
#include "json/text.hpp"
#include "support/json_of.hpp"

#include <mqb/base/fnv.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::http_pages {

namespace {

[[noreturn]] void throw_invalid_position() { throw sdk::rejected(R"(expected {"at": CURSOR}, {"since": VALUE} or "end")"); }

std::uint64_t stored_number(const sdk::json_value& value) {
    const std::optional<std::uint64_t> number = value.as_integer<std::uint64_t>();
    if (!number) throw_invalid_position();
    return number.value();
}

std::set<std::uint64_t> stored_fingerprints(const sdk::json_value& list) {
    std::set<std::uint64_t> fingerprints;
    for (const sdk::json_value& element : list.items) fingerprints.insert(stored_number(element));
    return fingerprints;
}

item_trail stored_trail(const sdk::json_value& list) {
    if (list.items.size() < 4) throw_invalid_position();
    item_trail trail;
    trail.first_number = list.items[0].as_integer<std::int64_t>().value_or(-1);
    trail.page_size = list.items[1].as_integer<std::int64_t>().value_or(-1);
    if (trail.first_number < 0 || trail.page_size < 0) throw_invalid_position();
    trail.last_key = stored_number(list.items[2]);
    for (std::size_t index = 3; index < list.items.size(); ++index) trail.items.push_back(stored_number(list.items[index]));
    return trail;
}

void append_trail(std::string& json, const item_trail& trail) {
    if (trail.items.empty()) return;
    json += sdk::join(R"(,"trail":[)", trail.first_number, ',', trail.page_size, ',', trail.last_key);
    for (const std::uint64_t item_fingerprint : trail.items) json += sdk::join(',', item_fingerprint);
    json += ']';
}

void append_watermark(std::string& json, std::string_view name, const watermark& mark) {
    if (mark.value != "null") json += sdk::join(",\"", name, "\":", mark.value);
    if (mark.items.empty()) return;
    json += sdk::join(",\"", name, "_items\":[");
    for (const std::uint64_t item_fingerprint : mark.items) {
        json::begin_element(json);
        json += std::to_string(item_fingerprint);
    }
    json += ']';
}

}  // namespace

std::uint64_t fingerprint(std::string_view bytes) noexcept { return base::fnv1a(bytes); }

void page_prefix::add(std::uint64_t item_fingerprint) noexcept {
    ++count;
    digest = base::fnv1a_step(digest, item_fingerprint);
    digest ^= digest >> 32U;
}

position position::parse(std::string_view text, position start) {
    start.is_end = text == R"("end")";
    if (start.is_end) return start;
    if (!text.starts_with('{')) throw_invalid_position();
    const sdk::json_value fields = sdk::parse_json(text);
    for (const auto& [name, value] : fields.members) {
        if (name == "at")
            start.cursor = support::json_of(value);
        else if (name == "read" && value.items.size() == 2)
            start.read = {stored_number(value.items[0]), stored_number(value.items[1])};
        else if (name == "trail")
            start.trail = stored_trail(value);
        else if (name == "since")
            start.since.value = support::json_of(value);
        else if (name == "since_items")
            start.since.items = stored_fingerprints(value);
        else if (name == "newest")
            start.newest.value = support::json_of(value);
        else if (name == "newest_items")
            start.newest.items = stored_fingerprints(value);
        else
            throw_invalid_position();
    }
    return start;
}

std::string position::text() const {
    if (is_end) return R"("end")";
    std::string json = R"({"at":)" + cursor;
    if (read.count != 0) json += sdk::join(R"(,"read":[)", read.count, ',', read.digest, ']');
    append_watermark(json, "since", since);
    append_watermark(json, "newest", newest);
    append_trail(json, trail);
    return json + '}';
}

}  // namespace mqb::http_pages
