#include "host/state/journal_search.hpp"

#include "host/route_pattern.hpp"
#include "host/state/journal_file.hpp"
#include "host/state/journal_index.hpp"

#include <algorithm>
#include <thread>

namespace mqb::state {

namespace {

constexpr std::size_t max_found_entries = 100;
constexpr std::size_t max_listed_gaps = 20;
constexpr std::chrono::seconds search_timeout{1};

std::vector<journal_gap> await_writers(const std::filesystem::path& directory) {
    const std::uint64_t now_ms = journal_now_ms();
    const auto deadline = std::chrono::steady_clock::now() + search_timeout;
    while (true) {
        std::vector<found_marker> markers = find_journal_markers(directory);
        std::erase_if(markers, [&](const found_marker& marker) { return marker.is_locked && marker.gap.from_ms > now_ms; });
        if (std::ranges::any_of(markers, &found_marker::is_locked) && std::chrono::steady_clock::now() < deadline) {
            std::this_thread::sleep_for(std::chrono::milliseconds{20});
            continue;
        }
        std::vector<journal_gap> gaps(markers.size());
        std::ranges::transform(markers, gaps.begin(), &found_marker::gap);
        return gaps;
    }
}

bool read_gaps(database& file, std::vector<journal_gap>& gaps) {
    statement rows{file, "SELECT from_ms, until_ms, reason, omitted FROM gaps ORDER BY until_ms DESC"};
    const auto number = [&](int column) { return static_cast<std::uint64_t>(rows.number(column)); };
    statement::step step = rows.next();
    for (std::size_t count = 0; step == statement::step::row; step = rows.next()) {
        if (++count <= max_listed_gaps) {
            gaps.push_back({number(0), number(1), std::string{rows.bytes(2)}, number(3)});
            continue;
        }
        journal_gap& earliest = gaps.back();
        earliest.from_ms = std::min(earliest.from_ms, number(0));
        earliest.reason = "the journal has several gaps in this period";
        earliest.omitted += number(3);
    }
    return step == statement::step::done;
}

bool matches_query(const journal_entry& entry, const journal_query& query) {
    if (!query.route.empty() && !host::selects_route(query.route, entry.route)) return false;
    if (!entry.masked_tags.empty() && entry.masked_tags.find(journal_tag(query.value)) != std::string::npos) return true;
    return entry.id == query.id || entry.sender_id == query.value || entry.correlation_id == query.value || entry.key == query.value;
}

// Adds the latest entry first.
void search_block(std::string_view bytes, std::uint64_t last_ms, const journal_query& query, journal_findings& found) {
    std::vector<journal_entry> matches;
    const bool is_valid = decode_journal_block(bytes, [&](const journal_entry& entry) {
        if (matches_query(entry, query)) matches.push_back(entry);
    });
    if (!is_valid) found.gaps.push_back({last_ms - 1000, last_ms, "a part of the journal is damaged"});
    for (auto match = matches.rbegin(); match != matches.rend() && !found.has_more; ++match) {
        if (std::ranges::count(found.entries, match->serial, &journal_entry::serial) != 0) continue;
        found.has_more = found.entries.size() == max_found_entries;
        if (!found.has_more) found.entries.push_back(std::move(*match));
    }
}

bool read_entries(database& file, const journal_query& query, journal_findings& found) {
    std::set<std::int64_t> blocks;
    journal_index index{file};
    if (!index.find(journal_hash(query.value), blocks) || !index.find(journal_hash(query.id), blocks)) return false;
    const auto deadline = std::chrono::steady_clock::now() + search_timeout;
    statement row{file, "SELECT entries, last_ms FROM blocks WHERE id = ?"};
    for (auto block = blocks.rbegin(); block != blocks.rend() && !found.has_more; ++block) {
        found.has_more = std::chrono::steady_clock::now() > deadline;
        const statement::step step = row.bind(1, *block).next();
        if (step == statement::step::fault) return false;
        if (step == statement::step::row) search_block(row.bytes(0), static_cast<std::uint64_t>(row.number(1)), query, found);
        row.reset();
    }
    return true;
}

core::result<void> search_file(const std::filesystem::path& path, const journal_query& query, journal_findings& found) {
    const auto opened = database::open(path, search_timeout);
    if (!opened) return opened.error();
    database& file = **opened;
    if (!file.run("BEGIN")) return file.fault();
    const auto version = file.number("PRAGMA user_version");
    if (!version) return file.fault();
    if (*version != journal_version)
        return core::failure{core::status::retry, path.string() + (*version == 0 ? ": is empty" : ": was written by a later version")};
    const auto since_ms = file.number("SELECT since_ms FROM extent");
    found.since_ms = static_cast<std::uint64_t>(since_ms.value_or(0));
    if (!since_ms || !read_gaps(file, found.gaps) || !read_entries(file, query, found)) return file.fault();
    return {};
}

}  // namespace

journal_findings search_journal(const std::filesystem::path& directory, const journal_query& query) {
    journal_findings found;
    found.gaps = await_writers(directory);
    const auto searched = search_file(directory / journal_file_name, query, found);
    if (!searched) found.gaps.push_back({0, 0, searched.error().text});
    std::ranges::reverse(found.entries);
    std::ranges::stable_sort(found.entries, {}, &journal_entry::received_ms);
    std::ranges::sort(found.gaps, {}, &journal_gap::from_ms);
    return found;
}

}  // namespace mqb::state
