#include "host/server/tracing/trace_report.hpp"

#include "core/wall_time.hpp"
#include "host/state/journal_file.hpp"
#include "host/state/journal_search.hpp"
#include "host/state/letter_json.hpp"
#include "host/state/metadata_entry.hpp"
#include "host/state/server_letters.hpp"
#include "host/state/utf8.hpp"
#include "host/state/waiting_json.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/base/utf8.hpp>
#include <mqb/sdk/message_id.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace mqb::host {

namespace {

namespace json = boost::json;

json::value time_or_null(std::uint64_t time_ms) { return time_ms == 0 ? json::value() : json::value(state::rfc3339(time_ms * 1'000'000)); }

json::value text_or_null(const std::string& text) { return text.empty() ? json::value() : json::value(text); }

json::value stored_json(const std::string& text) {
    json::parse_options lenient;
    lenient.allow_invalid_utf8 = true;
    boost::system::error_code malformed;
    return json::parse(text, malformed, {}, lenient);
}

json::object position_json(std::string_view block) {
    constexpr std::string_view prefix = "mqb.src.";
    json::object position;
    state::metadata_walk walk{block};
    while (const auto entry = walk.next())
        if (entry->key.starts_with(prefix) && base::is_utf8(entry->key))
            position[entry->key.substr(prefix.size())] = state::value_text(*entry);
    return position;
}

json::object entry_json(const state::journal_entry& entry) {
    json::object shown;
    shown["route"] = entry.route;
    shown["replay"] = (entry.flags & state::journal_entry::is_replay) != 0;
    shown["part"] = (entry.flags & state::journal_entry::is_part) != 0;
    shown["shared_id"] = (entry.flags & state::journal_entry::has_shared_id) != 0;
    shown["received_at"] = time_or_null(entry.received_ms);
    shown["time"] = time_or_null(entry.time_ms);
    shown["id"] = base::to_hex(entry.id);
    shown["sender_id"] = text_or_null(entry.sender_id);
    shown["correlation_id"] = text_or_null(entry.correlation_id);
    shown["key"] = text_or_null(entry.key);
    shown["source"] = entry.source;
    shown["position"] = position_json(entry.position);
    shown["attempts"] = entry.attempts;
    shown["delivery_count"] = entry.delivery_count;
    shown["outcome"] = entry.outcome;
    shown["step"] = stored_json(entry.step);
    shown["passed_failures"] = stored_json('[' + entry.passed_failures + ']');
    shown["destinations"] = stored_json('[' + entry.destinations + ']');
    shown["dead_letter"] = nullptr;
    return shown;
}

// A state server has no index by time, so this reads its dead letters for two seconds at most.
void add_shared_dead_letters(state::state_server& server, const std::vector<state::journal_entry>& entries, json::array& shown) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{2};
    std::int64_t after = 0;
    while (std::chrono::steady_clock::now() < deadline) {
        const auto records = state::server_letters{server}.list({}, after, 256);
        if (!records || records->empty()) return;
        after = records->back().id;
        for (const state::letter& record : *records) {
            for (std::size_t i = 0; i < entries.size(); ++i) {
                const bool is_same = entries[i].first_failure_ns == record.first_at && entries[i].route == record.route &&
                                     record.source.find(base::to_hex(entries[i].id)) != std::string::npos;
                if (!is_same || !shown[i].at("dead_letter").is_null()) continue;
                shown[i].get_object()["dead_letter"] = json::object{{"id", record.id}, {"error", record.error}};
                break;
            }
        }
    }
}

// The error comes from the dead letter, so it disappears together with the payload that it may quote.
void add_dead_letters(const std::filesystem::path& file, const std::vector<state::journal_entry>& entries, json::array& shown) {
    std::string times;
    for (const state::journal_entry& entry : entries)
        if (entry.outcome == "dead_lettered") times.append(times.empty() ? "" : ",").append(std::to_string(entry.first_failure_ns));
    if (times.empty()) return;
    if (const auto server = state::process_server()) return add_shared_dead_letters(*server, entries, shown);
    const auto store = state::database::open(file, std::chrono::seconds{1});
    if (!store) return;
    state::statement letters{**store, "SELECT first_at, message_id, route, id, error FROM letters WHERE first_at IN (" + times + ')'};
    while (letters.next() == state::statement::step::row) {
        for (std::size_t i = 0; i < entries.size(); ++i) {
            const bool is_same = entries[i].first_failure_ns == static_cast<std::uint64_t>(letters.number(0)) &&
                                 entries[i].id == letters.bytes(1) && entries[i].route == letters.bytes(2);
            if (!is_same || !shown[i].at("dead_letter").is_null()) continue;
            shown[i].get_object()["dead_letter"] = json::object{{"id", letters.number(3)}, {"error", std::string{letters.bytes(4)}}};
            break;
        }
    }
}

// The store has no index by message id, so this reads it for two seconds at most.
void add_waiting_messages(const std::filesystem::path& file, const std::vector<state::journal_entry>& entries, json::array& shown) {
    std::map<std::size_t, std::string> wanted_ids;  // by entry
    for (std::size_t i = 0; i < entries.size(); ++i)
        if (entries[i].outcome == "postponed") wanted_ids[i] = base::to_hex(entries[i].id);
    state::waiting_archive archive{state::letter_location{file, state::process_server()}};
    const state::text_filter unchanged = [](std::string_view text) { return std::string{text}; };
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{2};
    std::int64_t after = 0;
    while (!wanted_ids.empty()) {
        const auto heads = archive.list({}, after, 1024);
        if (!heads || heads->empty()) return;
        after = heads->back().record.id;
        for (const state::waiting_head& head : *heads) {
            std::erase_if(wanted_ids, [&](const auto& wanted) {
                if (entries[wanted.first].route != head.record.route || !head.record.source.contains(wanted.second)) return false;
                const json::value stored = stored_json(state::waiting_json(head, unchanged, core::wall_time_ns()));
                json::object& waiting = shown[wanted.first].get_object()["waiting"].emplace_object();
                for (const char* const key : {"id", "attempts", "error", "behind", "next_attempt"}) waiting[key] = stored.at(key);
                return true;
            });
        }
        if (std::chrono::steady_clock::now() >= deadline) return;
    }
}

void clean_strings(json::value& value, const scrubber& clean) {
    constexpr std::size_t max_text_bytes = 4096;
    if (json::string* const text = value.if_string()) {
        *text = state::storable_text(clean.clean({text->data(), text->size()}), max_text_bytes);
    } else if (json::array* const items = value.if_array()) {
        for (json::value& item : *items) clean_strings(item, clean);
    } else if (json::object* const members = value.if_object()) {
        for (auto& member : *members) clean_strings(member.value(), clean);
    }
}

}  // namespace

std::string trace_report(const std::filesystem::path& state_directory, const std::string& value, const std::string& route,
                         const scrubber& clean) {
    if (value.empty()) return R"({"error":"name the id or key to search for"})";
    const std::filesystem::path directory = state_directory / state::journal_directory_name;
    std::error_code ignored;
    const bool exists = std::filesystem::exists(directory, ignored);
    const sdk::message_id id = sdk::id_from_text(value);
    state::journal_findings found;
    if (exists) found = state::search_journal(directory, {value.substr(0, state::max_journal_value), {id.begin(), id.end()}, route});

    json::array entries;
    for (const state::journal_entry& entry : found.entries) entries.push_back(entry_json(entry));
    add_dead_letters(state_directory / "letters.db", found.entries, entries);
    add_waiting_messages(state_directory / "letters.db", found.entries, entries);
    json::array gaps;
    for (const state::journal_gap& gap : found.gaps)
        gaps.push_back(json::object{
            {"from", time_or_null(gap.from_ms)}, {"until", time_or_null(gap.until_ms)}, {"reason", gap.reason}, {"omitted", gap.omitted}});
    json::value report = json::object{{"enabled", exists},
                                      {"since", time_or_null(found.since_ms)},
                                      {"gaps", std::move(gaps)},
                                      {"more", found.has_more},
                                      {"entries", std::move(entries)}};
    clean_strings(report, clean);
    return json::serialize(report);
}

}  // namespace mqb::host
