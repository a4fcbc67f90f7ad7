#include "host/state/letter.hpp"

#include "host/route_pattern.hpp"
#include "host/state/letter_json.hpp"
#include "host/state/letter_stamp.hpp"
#include "host/state/metadata_entry.hpp"
#include "host/state/utf8.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/base/text.hpp>
#include <mqb/base/utf8.hpp>

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::state {

bool letter_filter::is_open() const noexcept {
    return ids.empty() && route.empty() && route_pattern.empty() && endpoint.empty() && !why && !since && !until && error.empty();
}

bool letter_filter::matches(const letter& record) const {
    if (!route.empty() && record.route != route) return false;
    if (!route_pattern.empty() && !host::selects_route(route_pattern, record.route)) return false;
    if (!endpoint.empty() && record.endpoint != endpoint) return false;
    if (why && record.why != *why) return false;
    if (since && record.last_at < *since) return false;
    if (until && record.last_at >= *until) return false;
    if (is_past_input_steps && state::is_past_input_steps(record) != *is_past_input_steps) return false;
    if (error.empty()) return true;
    const std::string part = storable_text(error, SIZE_MAX);
    const auto is_alike = [](char first, char second) { return base::to_lower(first) == base::to_lower(second); };
    return std::search(record.error.begin(), record.error.end(), part.begin(), part.end(), is_alike) != record.error.end();
}

std::string_view class_name(core::death why) noexcept {
    switch (why) {
        case core::death::refused: return "refused";
        case core::death::given_up: return "exhausted";
        case core::death::max_deliveries: return "max_deliveries";
        case core::death::skipped: return "skipped";
    }
    return "unknown";
}

std::optional<core::death> class_of(std::string_view name) noexcept {
    for (const auto why : {core::death::refused, core::death::given_up, core::death::max_deliveries, core::death::skipped})
        if (name == class_name(why)) return why;
    return std::nullopt;
}

namespace {

boost::json::value source_member(const letter& record, const char* key) {
    boost::system::error_code invalid;
    const boost::json::value source = boost::json::parse({record.source.data(), record.source.size()}, invalid);
    const boost::json::value* member = source.is_object() ? source.get_object().if_contains(key) : nullptr;
    return member ? *member : boost::json::value();
}

std::optional<bool> source_flag(const letter& record, const char* key) {
    const boost::json::value flag = source_member(record, key);
    return flag.is_bool() ? std::optional{flag.get_bool()} : std::nullopt;
}

}  // namespace

std::optional<bool> is_unreadable(const letter& record) { return source_flag(record, "unreadable"); }
bool needs_handler(const letter& record) { return source_flag(record, "needs_handler").value_or(false); }
bool is_past_input_steps(const letter& record) { return record.source.contains(past_input_steps_mark); }

std::string stored_receipts(const letter& record) {
    const boost::json::value receipts = source_member(record, receipts_key);
    return receipts.is_string() ? std::string{receipts.get_string()} : std::string{};
}

void set_receipts(letter& record, const std::string& receipts) {
    boost::system::error_code invalid;
    boost::json::value source = boost::json::parse(record.source, invalid);
    if (receipts.empty() || !source.is_object()) return;
    source.get_object()[receipts_key] = receipts;
    record.source = boost::json::serialize(source);
}

std::string shown_source(const letter& record) {
    if (record.source.find(receipts_key) == std::string::npos) return record.source;
    boost::system::error_code invalid;
    boost::json::value source = boost::json::parse(record.source, invalid);
    if (source.is_object()) source.get_object().erase(receipts_key);
    return boost::json::serialize(source);
}

std::string source_json(const core::message& m) { return source_json(m, {}); }

std::string source_json(const core::message& m, const core::failure_note& note, bool needs_handler) {
    constexpr std::string_view prefix = "mqb.src.";
    boost::json::object out;
    out["message_id"] = base::to_hex(m.id);
    out["lane"] = m.lane;
    out["delivery_count"] = m.delivery_count;
    if (note.endpoint == "input") out["unreadable"] = note.is_unreadable;
    if (needs_handler) out["needs_handler"] = true;
    if (note.is_past_input_steps) out["past_input_steps"] = true;
    metadata_walk walk{m.metadata.text()};
    while (const auto entry = walk.next())
        if (entry->key.starts_with(prefix) && base::is_utf8(entry->key)) out[{entry->key.data(), entry->key.size()}] = value_text(*entry);
    if (const std::string identity = stamp_identity(m.metadata.text()); !identity.empty()) out[stamp_key] = identity;
    if (!note.receipts.empty()) out[receipts_key] = note.receipts;
    return boost::json::serialize(out);
}

}  // namespace mqb::state
