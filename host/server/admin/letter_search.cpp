#include "host/server/admin/letter_search.hpp"

#include "core/expressions/json_text.hpp"
#include "core/expressions/text_case.hpp"
#include "core/steps/step_place.hpp"
#include "host/server/admin/credential_mask.hpp"
#include "host/server/admin/message_preview.hpp"
#include "host/state/letter_json.hpp"
#include "host/state/metadata_entry.hpp"
#include "host/state/utf8.hpp"

#include <mqb/base/text.hpp>
#include <mqb/base/utf8.hpp>
#include <mqb/sdk/message_id.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <cstring>
#include <map>

namespace mqb::host::admin {

namespace {

constexpr std::chrono::seconds max_scan_time{1};  // metrics wait for the same thread
constexpr std::uint32_t records_per_read = 256;

// Omits what usually differs between failures with one cause: the sentence of details in `TEXT (CODE): Details.`, a quoted value after
// a colon, and numbers.
std::string error_pattern(std::string error) {
    if (error.empty()) return "(no error text)";
    const std::size_t code_end = error.find("): ");
    if (code_end != std::string::npos && error.ends_with('.')) error.resize(code_end + 1);
    const std::size_t value_start = error.rfind(": \"");
    const std::size_t value_end = value_start == std::string::npos ? value_start : error.find('"', value_start + 3);
    if (value_end != std::string::npos) error.replace(value_start, value_end + 1 - value_start, ": …");
    std::string pattern;
    for (const char character : state::storable_text(error, 400)) {
        if (character < '0' || character > '9' || (character == '8' && pattern.ends_with("UTF-")))
            pattern += character;
        else if (!pattern.ends_with('#'))
            pattern += '#';
    }
    return pattern;
}

std::string search_form(std::string_view text) {
    namespace characters = core::expressions;
    std::string folded;
    folded.reserve(text.size());
    for (std::size_t at = 0; at < text.size();) {
        if (static_cast<unsigned char>(text[at]) < 0x80) {
            folded += base::to_lower(text[at]);
            ++at;
            continue;
        }
        const char32_t capital = characters::upper_case(characters::next_character(text, at));  // joins the two forms of sigma
        base::append_code_point(folded, characters::lower_case(capital));
    }
    return folded;
}

bool contains_folded(std::string_view text, const std::string& part) {
    const std::string haystack = search_form(text);
    const std::string needle = search_form(part);
    return ::memmem(haystack.data(), haystack.size(), needle.data(), needle.size()) != nullptr;
}

// Searches the text as it is written, and with its JSON escapes resolved.
bool content_contains(std::string_view text, const std::string& part, const scrubber& clean) {
    const std::string masked = clean.clean(text);
    if (contains_folded(masked, part)) return true;
    if (masked.find('\\') == std::string::npos || !core::expressions::has_good_escapes(masked)) return false;
    std::string plain(masked.size(), '\0');
    plain.resize(core::expressions::unescape(masked, plain.data()));
    return contains_folded(clean.clean(plain), part);
}

// Credentials are masked first, so that a search cannot reveal them.
bool metadata_contains(std::string_view block, const std::string& text, const scrubber& clean) {
    const std::string masked = masked_metadata(block);
    state::metadata_walk walk{masked};
    while (const auto entry = walk.next()) {
        const bool is_bytes = entry->type == state::metadata_type::bytes;
        if (content_contains(is_bytes ? std::string{entry->value} : state::value_text(*entry), text, clean)) return true;
    }
    return false;
}

std::string_view failure_place(const state::letter& record) {
    const std::string_view step = core::step_path_in(record.error);
    return step.empty() ? std::string_view{record.endpoint} : step;
}

// Adds a member to the JSON object `listed`, unless the dead letter has been removed meanwhile.
core::result<std::string> with_short_preview(std::string listed, state::letter_archive& archive, std::int64_t id, const scrubber& clean) {
    constexpr std::size_t max_bytes = 200;
    const auto content = archive.content(id);
    if (!content) return content.error();
    if (!*content) return listed;
    boost::json::object preview = preview_of(content->value(), max_bytes, clean);
    boost::json::array keys;
    for (const boost::json::value& entry : preview.at("metadata").as_array())
        if (entry.at("key") == "key") keys.push_back(entry);
    preview["metadata"] = std::move(keys);
    listed.insert(listed.size() - 1, ",\"preview\":" + boost::json::serialize(preview));
    return listed;
}

// Visits the masked records after `cursor` until the visitor declines one or time is up, and advances `cursor` past the accepted ones.
// Returns whether records are left.
core::result<bool> scan_letters(state::letter_archive& archive, const std::string& route, std::int64_t& cursor,
                                const std::function<core::result<bool>(const state::letter&)>& visitor) {
    const auto deadline = std::chrono::steady_clock::now() + max_scan_time;
    const std::int64_t start = cursor;
    state::letter_filter filter;
    filter.route = route;
    while (true) {
        const auto records = archive.list(filter, cursor, records_per_read);
        if (!records) return records.error();
        if (records->empty()) return false;
        for (const state::letter& record : *records) {
            if (cursor != start && std::chrono::steady_clock::now() > deadline) return true;
            const auto accepted = visitor(masked_letter(record));
            if (!accepted) return accepted.error();
            if (!*accepted) return true;
            cursor = record.id;
        }
    }
}

}  // namespace

core::result<bool> matches_search(state::letter_archive& archive, const state::letter& record, const letter_search& search,
                                  const scrubber& clean) {
    if (!search.place.empty() && clean.clean(failure_place(record)) != search.place) return false;
    const std::string error = clean.clean(record.error);
    if (!search.group.empty() && error_pattern(error) != search.group) return false;
    if (search.text.empty() || contains_folded(error, search.text)) return true;
    const auto content = archive.content(record.id);
    if (!content) return content.error();
    if (!*content) return false;
    const state::letter_content& message = content->value();
    if (message.message_id == sdk::id_from_text(search.text) || metadata_contains(message.metadata, search.text, clean)) return true;
    return content_contains(message.payload.value_or(""), search.text, clean);
}

core::result<std::string> search_letters(state::letter_archive& archive, const letter_search& search, const scrubber& clean) {
    constexpr std::size_t page_size = 50;
    std::vector<std::string> page;
    std::int64_t cursor = search.after;
    const auto has_more = scan_letters(archive, search.route, cursor, [&](const state::letter& record) -> core::result<bool> {
        const auto is_match = matches_search(archive, record, search, clean);
        if (!is_match) return is_match.error();
        if (!*is_match) return true;
        if (page.size() == page_size) return false;
        core::result<std::string> listed = state::to_json(record, [&](std::string_view text) { return clean.clean(text); });
        if (search.has_previews) listed = with_short_preview(*listed, archive, record.id, clean);
        if (!listed) return listed.error();
        page.push_back(std::move(*listed));
        return true;
    });
    if (!has_more) return has_more.error();
    return fmt::format(R"({{"letters":[{}],"more":{},"next":{}}})", fmt::join(page, ","), *has_more, cursor);
}

core::result<std::string> group_letters(state::letter_archive& archive, const letter_search& search, const std::string& error_part,
                                        const scrubber& clean) {
    constexpr std::size_t max_groups = 200;
    std::map<std::string, std::uint64_t> counts;
    boost::json::object latest;
    std::int64_t cursor = 0;
    const auto has_more = scan_letters(archive, search.route, cursor, [&](const state::letter& record) -> core::result<bool> {
        const auto is_match = matches_search(archive, record, search, clean);
        if (!is_match) return is_match.error();
        const std::string error = clean.clean(record.error);
        if (!*is_match || !error.contains(error_part)) return true;
        const std::string pattern = error_pattern(error);
        if (counts.size() == max_groups && !counts.contains(pattern)) return false;
        ++counts[pattern];
        latest[pattern] = boost::json::object{{"id", record.id}, {"error", state::storable_text(error, 400)}};
        return true;
    });
    if (!has_more) return has_more.error();
    boost::json::object groups;
    for (const auto& [pattern, count] : counts) groups[pattern] = count;
    return boost::json::serialize(boost::json::object{{"groups", std::move(groups)}, {"latest", std::move(latest)}, {"more", *has_more}});
}

}  // namespace mqb::host::admin
