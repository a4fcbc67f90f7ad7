#include "host/state/server_letters.hpp"

#include "core/expressions/library/digests.hpp"
#include "host/state/letter_edits.hpp"
#include "host/state/letter_json.hpp"
#include "host/state/letter_stamp.hpp"
#include "host/state/utf8.hpp"

#include <mqb/base/text.hpp>

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <ctime>
#include <set>
#include <utility>

namespace mqb::state {

namespace {

constexpr std::uint32_t letters_per_request = 256;

std::int64_t stored_integer(std::string_view digits) { return base::parse_integer<std::int64_t>(digits).value_or(0); }

template <class Value>
void set_source_member(letter& record, const char* key, const Value& value) {
    boost::system::error_code invalid;
    boost::json::value source = boost::json::parse(record.source, invalid);
    if (!source.is_object()) return;
    source.get_object()[key] = value;
    record.source = boost::json::serialize(source);
}

// The same rules as in edit_payload.
stored_letter with_edited_payload(stored_letter edited, const std::optional<std::string>& payload) {
    letter_body& body = edited.body;
    letter& record = edited.head.record;
    if (!body.is_edited) {
        body.original_source = record.source;
        body.original_taken = edited.head.taken;
        body.original_payload = body.content.payload;
    }
    body.content.payload = payload;
    body.is_edited = payload != body.original_payload;
    record.source = body.original_source;
    record.size = payload ? payload->size() : 0;
    edited.head.taken = body.original_taken;
    if (!body.is_edited) {
        body.original_payload.reset();
        return edited;
    }
    edited.head.taken += record.size;
    if (record.endpoint == "input") set_source_member(record, "unreadable", false);
    set_source_member(record, "edited_at", rfc3339(std::time(nullptr), 0));
    return edited;
}

}  // namespace

std::string repeat_identity(const letter_body& body) {
    namespace library = core::expressions::text_library;
    const letter_content& content = body.content;
    std::string fields = stamp_identity(content.metadata);
    if (fields.empty()) fields = std::string(content.message_id.begin(), content.message_id.end()) + content.metadata;
    if (const auto& payload = body.delivered_payload())
        fields += library::compute_digest(library::digest_algorithm::sha256, *payload).view();
    return std::string{library::compute_digest(library::digest_algorithm::sha256, fields).view()};
}

core::result<std::vector<stored_letter>> server_letters::load(std::span<const std::int64_t> ids, parts wanted) {
    std::vector<stored_letter> letters;
    if (ids.empty()) return letters;
    const bool has_bodies = wanted == parts::whole;
    std::vector<server_operation> reads;
    for (const std::int64_t id : ids) {
        reads.push_back({server_verb::get, letter_layout::heads, letter_layout::id_key(id)});
        if (has_bodies) reads.push_back({server_verb::get, letter_layout::bodies, letter_layout::id_key(id)});
    }
    const auto reply = server_.transact(std::move(reads));
    if (!reply) return reply.error();
    for (std::size_t i = 0; i < ids.size(); ++i) {
        const std::vector<server_entry>& head = reply->outcomes[has_bodies ? 2 * i : i].entries;
        if (head.empty()) continue;
        stored_letter& loaded = letters.emplace_back();
        loaded.version = head.front().version;
        bool is_valid = decode_letter(head.front().value, loaded.head) && loaded.head.record.id == ids[i];
        if (is_valid && has_bodies) {
            const std::vector<server_entry>& body = reply->outcomes[2 * i + 1].entries;
            is_valid = !body.empty() && decode_letter(body.front().value, loaded.body);
        }
        if (!is_valid)
            return core::failure{core::status::bad_config, server_.address() + ": dead letter " + std::to_string(ids[i]) +
                                                               " is damaged or was written by a newer version of mqbridge"};
    }
    return letters;
}

core::result<std::vector<std::int64_t>> server_letters::candidates(const letter_filter& filter, std::int64_t after, std::uint32_t most) {
    std::vector<std::int64_t> ids;
    if (!filter.ids.empty()) {
        const std::set<std::int64_t> named(filter.ids.begin(), filter.ids.end());
        for (auto id = named.upper_bound(after); id != named.end() && ids.size() < most; ++id) ids.push_back(*id);
        return ids;
    }
    const std::string prefix = filter.route.empty() ? std::string{} : letter_layout::route_prefix(filter.route);
    const char* const table = filter.route.empty() ? letter_layout::heads : letter_layout::by_route;
    const auto entries = server_.scan(table, prefix, prefix + letter_layout::id_key(after), most);
    if (!entries) return entries.error();
    for (const server_entry& entry : *entries)
        if (const std::int64_t id = stored_integer(std::string_view{entry.key}.substr(prefix.size())); id > after) ids.push_back(id);
    return ids;
}

core::result<std::vector<letter>> server_letters::list(const letter_filter& filter, std::int64_t after, std::uint32_t most) {
    std::vector<letter> records;
    std::uint32_t page_size = std::min(most, letters_per_request);
    while (records.size() < most) {
        const auto ids = candidates(filter, after, page_size);
        if (!ids) return ids.error();
        auto page = load(*ids, parts::head);
        if (!page) return page.error();
        for (stored_letter& loaded : *page)
            if (records.size() < most && filter.matches(loaded.head.record)) records.push_back(std::move(loaded.head.record));
        if (ids->size() < page_size) break;
        after = ids->back();
        page_size = letters_per_request;
    }
    return records;
}

core::result<std::optional<letter>> server_letters::find(std::int64_t id) {
    auto found = load({&id, 1}, parts::head);
    if (!found) return found.error();
    if (found->empty()) return std::optional<letter>{};
    return std::optional{std::move(found->front().head.record)};
}

core::result<std::optional<letter_content>> server_letters::content(std::int64_t id) {
    auto found = load({&id, 1}, parts::whole);
    if (!found) return found.error();
    if (found->empty()) return std::optional<letter_content>{};
    return std::optional{std::move(found->front().body.content)};
}

core::result<std::optional<std::string>> server_letters::original(std::int64_t id) {
    const auto found = load({&id, 1}, parts::whole);
    if (!found) return found.error();
    if (found->empty()) return no_such_letter(id);
    return found->front().body.delivered_payload();
}

core::result<std::vector<letter_archive::usage>> server_letters::usage_by_route() {
    std::vector<letter_archive::usage> routes;
    std::string after;
    while (true) {
        const auto counts = server_.scan(letter_layout::counts, "", after, letters_per_request);
        if (!counts) return counts.error();
        if (counts->empty()) return routes;
        std::vector<server_operation> reads;
        for (const server_entry& count : *counts) reads.push_back({server_verb::get, letter_layout::sizes, count.key});
        const auto sizes = server_.transact(std::move(reads));
        if (!sizes) return sizes.error();
        for (std::size_t i = 0; i < counts->size(); ++i) {
            const std::int64_t count = stored_integer((*counts)[i].value);
            const std::vector<server_entry>& size = sizes->outcomes[i].entries;
            const std::int64_t bytes = size.empty() ? 0 : stored_integer(size.front().value);
            if (count > 0) routes.push_back({(*counts)[i].key, static_cast<std::uint64_t>(count), static_cast<std::uint64_t>(bytes)});
        }
        if (counts->size() < letters_per_request) return routes;
        after = counts->back().key;
    }
}

core::result<std::int64_t> server_letters::counter(const char* table, const std::string& key) {
    const auto entry = server_.get(table, key);
    if (!entry) return entry.error();
    return entry->has_value() ? stored_integer(entry->value().value) : std::int64_t{0};
}

core::result<std::int64_t> server_letters::last_id() { return counter(letter_layout::sequence, letter_layout::last_id); }

core::result<std::int64_t> server_letters::bytes_of(const std::string& route) { return counter(letter_layout::sizes, route); }

core::result<std::int64_t> server_letters::reserve_ids(std::int64_t count) {
    const server_operation increase{
        .verb = server_verb::add, .table = letter_layout::sequence, .key = letter_layout::last_id, .amount = count};
    const auto reply = server_.transact({increase});
    if (!reply) return reply.error();
    return reply->outcomes.front().sum - count + 1;
}

core::result<void> server_letters::insert(std::vector<stored_letter> letters, const fence& held) {
    const auto lacks_id = [](const stored_letter& added) { return added.head.record.id == 0; };
    if (const std::int64_t count = std::ranges::count_if(letters, lacks_id); count != 0) {
        const auto first_id = reserve_ids(count);
        if (!first_id) return first_id.error();
        std::int64_t next_id = *first_id;
        for (stored_letter& added : letters)
            if (lacks_id(added)) added.head.record.id = next_id++;
    }
    letter_transaction changes;
    for (const stored_letter& added : letters) changes.insert(added);
    letters.clear();
    const auto is_committed = changes.commit(server_, held);
    if (!is_committed) return is_committed.error();
    if (!*is_committed) return core::failure{core::status::retry, server_.address() + ": the id of a new dead letter is already in use"};
    return {};
}

core::result<void> server_letters::drop_repeats(std::vector<stored_letter>& letters) {
    std::vector<server_operation> searches;
    for (stored_letter& added : letters) {
        added.head.identity = repeat_identity(added.body);
        const std::string prefix = letter_layout::route_prefix(added.head.record.route) + added.head.identity;
        searches.push_back({.verb = server_verb::scan, .table = letter_layout::repeats, .key = prefix, .limit = 1});
    }
    const auto reply = server_.transact(std::move(searches));
    if (!reply) return reply.error();
    std::set<std::string> seen;
    std::vector<stored_letter> unique;
    for (std::size_t i = 0; i < letters.size(); ++i)
        if (reply->outcomes[i].entries.empty() && seen.insert(letters[i].head.identity).second) unique.push_back(std::move(letters[i]));
    letters = std::move(unique);
    return {};
}

core::result<std::uint64_t> server_letters::change(std::span<const std::int64_t> ids, parts wanted, const decision& decide) {
    constexpr int max_conflicts = 20;
    for (int conflicts = 0; conflicts < max_conflicts; ++conflicts) {
        const auto letters = load(ids, wanted);
        if (!letters) return letters.error();
        letter_transaction changes;
        for (const stored_letter& current : *letters) decide(current, changes);
        const auto is_committed = changes.commit(server_);
        if (!is_committed) return is_committed.error();
        if (*is_committed) return changes.size();
    }
    return core::failure{core::status::retry, server_.address() + ": another process keeps changing these dead letters; try again"};
}

core::result<std::uint64_t> server_letters::change_matches(const letter_filter& filter, const decision& decide) {
    const std::uint64_t limit = filter.limit == 0 ? UINT64_MAX : filter.limit;
    std::uint64_t total = 0;
    const auto interrupted = [&total](core::failure why) {
        if (total != 0) why.text += " (after " + std::to_string(total) + " dead letters)";
        return why;
    };
    std::int64_t after = 0;
    while (total < limit) {
        const auto ids = candidates(filter, after, letters_per_request);
        if (!ids) return interrupted(ids.error());
        const auto changed = change(*ids, parts::head, [&](const stored_letter& current, letter_transaction& changes) {
            if (total + changes.size() < limit && filter.matches(current.head.record)) decide(current, changes);
        });
        if (!changed) return interrupted(changed.error());
        total += *changed;
        if (ids->size() < letters_per_request) break;
        after = ids->back();
    }
    return total;
}

core::result<std::uint64_t> server_letters::purge(const letter_filter& filter) {
    return change_matches(filter, [](const stored_letter& current, letter_transaction& changes) { changes.erase(current); });
}

core::result<std::uint64_t> server_letters::rename(const std::string& from, const std::string& to) {
    letter_filter filter;
    filter.route = from;
    return change_matches(filter, [&to](const stored_letter& current, letter_transaction& changes) {
        letter_head head = current.head;
        head.record.route = to;
        changes.replace(current, head);
    });
}

core::result<void> server_letters::remove(std::span<const std::int64_t> ids, std::span<const std::string_view> replayed) {
    std::map<std::int64_t, std::string_view> sent;
    for (std::size_t i = 0; i < replayed.size(); ++i) sent[ids[i]] = replayed[i];
    const auto was_sent = [&sent](const stored_letter& current) {
        const std::string_view payload = sent[current.head.record.id];
        const std::optional<std::string>& stored = current.body.content.payload;
        return stored ? payload.data() != nullptr && payload == *stored : payload.data() == nullptr;
    };
    const auto changed = change(ids, parts::whole, [&](const stored_letter& current, letter_transaction& changes) {
        if (replayed.empty() || was_sent(current)) return changes.erase(current);
        letter_head head = current.head;
        head.record.may_have_arrived = true;
        head.record.error = edited_during_replay;
        changes.replace(current, head);
    });
    if (!changed) return changed.error();
    return {};
}

core::result<void> server_letters::add_attempts(std::span<const letter_archive::attempt> failed) {
    constexpr std::size_t max_error_bytes = 16384;
    std::map<std::int64_t, const letter_archive::attempt*> by_id;
    std::vector<std::int64_t> ids;
    for (const letter_archive::attempt& attempt : failed)
        if (by_id.emplace(attempt.id, &attempt).second) ids.push_back(attempt.id);
    const auto changed = change(ids, parts::head, [&](const stored_letter& current, letter_transaction& changes) {
        const letter_archive::attempt& attempt = *by_id.at(current.head.record.id);
        letter_head head = current.head;
        ++head.record.attempts;
        head.record.last_at = std::max(head.record.last_at, attempt.at);
        if (!attempt.error.empty()) head.record.error = storable_text(attempt.error, max_error_bytes);
        if (attempt.receipts) set_source_member(head.record, receipts_key, *attempt.receipts);
        changes.replace(current, head);
    });
    if (!changed) return changed.error();
    return {};
}

core::result<void> server_letters::edit(std::int64_t id, const std::optional<std::string>& payload, const payload_check& is_expected) {
    bool is_stale = false;
    const auto changed = change({&id, 1}, parts::whole, [&](const stored_letter& current, letter_transaction& changes) {
        is_stale = is_expected && !is_expected(current.body.content.payload);
        if (is_stale) return;
        const stored_letter edited = with_edited_payload(current, payload);
        changes.replace(current, edited.head, &edited.body);
    });
    if (!changed) return changed.error();
    if (*changed == 0) return is_stale ? stale_edit(id) : no_such_letter(id);
    return {};
}

}  // namespace mqb::state
