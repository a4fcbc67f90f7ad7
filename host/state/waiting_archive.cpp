#include "host/state/waiting_archive.hpp"

#include "host/state/letter_transaction.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

namespace mqb::state {

namespace {

constexpr int max_waiting_conflicts = 20;
constexpr std::uint32_t waiting_page_size = 1024;

core::failure waiting_contention() { return {core::status::retry, "another process keeps changing these waiting messages; try again"}; }

std::int64_t id_at_end(const server_entry& entry) { return static_cast<std::int64_t>(waiting_layout::last_number(entry.key)); }

std::int64_t counter_value(const server_entry& entry) { return base::parse_integer<std::int64_t>(entry.value).value_or(0); }

}  // namespace

std::string unreadable_text(std::int64_t id) {
    const std::string name = waiting_name(id);
    return "the waiting message " + name + " is damaged or was written by a newer version of mqbridge, so it and later ones of its key " +
           "are not sent; `mqbridge dlq give-up " + name + "` makes it a dead letter";
}

core::result<server_reply> waiting_archive::read(std::vector<server_operation> operations) {
    return server_ ? server_->transact(std::move(operations)) : file_.transact(operations);
}

core::result<server_reply> waiting_archive::write(std::vector<server_operation> operations) {
    return server_ ? server_->transact(std::move(operations), fence_) : file_.transact(operations);
}

core::result<std::vector<server_entry>> waiting_archive::scan(const char* table, std::string prefix, std::string after,
                                                              std::uint32_t limit) {
    auto reply = read({{.verb = server_verb::scan, .table = table, .key = std::move(prefix), .value = std::move(after), .limit = limit}});
    if (!reply) return reply.error();
    return std::move(reply->outcomes.front().entries);
}

core::result<std::vector<stored_waiting>> waiting_archive::load(std::span<const std::int64_t> ids, parts wanted) {
    const std::size_t stride = wanted == parts::whole ? 2 : 1;
    std::vector<server_operation> reads;
    for (const std::int64_t id : ids) {
        reads.push_back({server_verb::get, waiting_layout::heads, waiting_layout::id_key(id)});
        if (wanted == parts::whole) reads.push_back({server_verb::get, waiting_layout::bodies, waiting_layout::id_key(id)});
    }
    const auto reply = read(std::move(reads));
    if (!reply) return reply.error();
    std::vector<stored_waiting> messages;
    for (std::size_t i = 0; i < ids.size(); ++i) {
        const std::vector<server_entry>& head = reply->outcomes[stride * i].entries;
        if (head.empty()) continue;
        stored_waiting& loaded = messages.emplace_back();
        loaded.version = head.front().version;
        bool is_valid = decode_letter(head.front().value, loaded.head) && loaded.head.record.id == ids[i];
        if (is_valid && wanted == parts::whole) {
            const std::vector<server_entry>& body = reply->outcomes[stride * i + 1].entries;
            is_valid = !body.empty() && decode_letter(body.front().value, loaded.body);
        }
        if (is_valid) continue;
        messages.pop_back();
        unreadable_.insert(ids[i]);
    }
    return messages;
}

core::result<void> waiting_archive::read_queues(queue_map& queues) {
    std::vector<server_operation> reads;
    for (const std::string& key : std::views::keys(queues)) reads.push_back({server_verb::get, waiting_layout::queues, key});
    const auto reply = read(std::move(reads));
    if (!reply) return reply.error();
    for (const auto [queue, outcome] : std::views::zip(std::views::values(queues), reply->outcomes))
        if (!outcome.entries.empty()) queue = {outcome.entries.front().version, counter_value(outcome.entries.front())};
    return {};
}

core::result<std::vector<std::vector<std::int64_t>>> waiting_archive::ids_behind(
    std::span<const std::pair<std::string, std::uint32_t>> limits) {
    std::vector<server_operation> scans;
    for (const auto& [key, limit] : limits)
        scans.push_back({.verb = server_verb::scan, .table = waiting_layout::behind, .key = key, .limit = limit});
    const auto reply = read(std::move(scans));
    if (!reply) return reply.error();
    std::vector<std::vector<std::int64_t>> lists;
    for (const server_outcome& outcome : reply->outcomes)
        lists.push_back(std::ranges::to<std::vector>(std::views::transform(outcome.entries, id_at_end)));
    return lists;
}

core::result<void> waiting_archive::require_space(const std::string& route, std::uint64_t bytes, std::uint64_t max_bytes) {
    const auto reply = read({{server_verb::get, waiting_layout::totals, letter_layout::route_prefix(route) + waiting_layout::total_bytes}});
    if (!reply) return reply.error();
    const std::vector<server_entry>& total = reply->outcomes.front().entries;
    const auto taken = static_cast<std::uint64_t>(total.empty() ? 0 : counter_value(total.front()));
    if (max_bytes != 0 && taken != 0 && taken + bytes > max_bytes)
        return core::failure{core::status::retry, "the waiting messages of route \"" + route + "\" have reached dead_letters.max_bytes (" +
                                                      std::to_string(taken) + " of " + std::to_string(max_bytes) +
                                                      " bytes are used): wait for their attempts, give some up, or raise the limit"};
    return server_ ? core::result<void>{} : file_.require_space(bytes);
}

core::result<void> waiting_archive::assign_ids(std::span<stored_waiting> messages) {
    const auto lacks_id = [](const stored_waiting& message) { return message.head.record.id == 0; };
    const std::int64_t count = std::ranges::count_if(messages, lacks_id);
    if (count == 0) return {};
    const auto reply =
        write({{.verb = server_verb::add, .table = waiting_layout::sequence, .key = waiting_layout::last_id, .amount = count}});
    if (!reply) return reply.error();
    std::int64_t last_id = reply->outcomes.front().sum - count;
    for (stored_waiting& message : messages)
        if (lacks_id(message)) message.head.record.id = ++last_id;
    return {};
}

core::result<void> waiting_archive::append(std::span<stored_waiting> messages) {
    if (auto assigned = assign_ids(messages); !assigned) return assigned;
    for (int conflicts = 0; conflicts < max_waiting_conflicts; ++conflicts) {
        queue_map queues;
        for (const stored_waiting& message : messages)
            if (message.head.has_key) queues.try_emplace(waiting_layout::queue_key(message.head));
        if (auto found = read_queues(queues); !found) return found;
        waiting_transaction transaction;
        for (stored_waiting& message : messages) {
            message.head.is_behind = message.head.has_key && queues[waiting_layout::queue_key(message.head)].size++ > 0;
            transaction.insert(message);
        }
        for (const auto& [key, queue] : queues) transaction.set_queue(key, queue);
        const auto reply = write(transaction.take_operations());
        if (!reply) return reply.error();
        if (reply->is_committed) return {};
    }
    return waiting_contention();
}

// What this reads can be outdated only if the queue's entry has changed, and then the transaction fails.
core::result<void> waiting_archive::promote_successors(const queue_map& queues, std::map<std::int64_t, edit>& edits) {
    std::map<std::string, std::uint32_t> removals;
    std::vector<std::pair<std::string, std::uint32_t>> limits;
    for (const edit& one : std::views::values(edits)) {
        if (one.after || !one.before.head.has_key) continue;
        const std::string key = waiting_layout::queue_key(one.before.head);
        ++removals[key];
        if (!one.before.head.is_behind && queues.at(key).size > 0) limits.emplace_back(key, 0);
    }
    for (auto& [key, limit] : limits) limit = removals[key];
    const auto lists = ids_behind(limits);
    if (!lists) return lists.error();

    const auto stays = [&edits](std::int64_t id) { return !edits.contains(id) || edits.at(id).after.has_value(); };
    std::vector<std::int64_t> successors;
    for (const std::vector<std::int64_t>& ids : *lists)
        if (const auto first = std::ranges::find_if(ids, stays); first != ids.end()) successors.push_back(*first);
    const auto loaded = load(successors, parts::head);
    if (!loaded) return loaded.error();
    for (const stored_waiting& successor : *loaded)
        edits.try_emplace(successor.head.record.id, edit{successor, successor.head}).first->second.after->is_behind = false;
    return {};
}

core::result<std::uint64_t> waiting_archive::change(std::span<const std::int64_t> ids, const decision& decide) {
    for (int conflicts = 0; conflicts < max_waiting_conflicts; ++conflicts) {
        const auto current = load(ids, parts::head);
        if (!current) return current.error();
        std::map<std::int64_t, edit> edits;
        queue_map queues;
        for (const stored_waiting& message : *current) {
            waiting_head head = message.head;
            const verdict outcome = decide(head);
            if (outcome == verdict::keep) continue;
            if (outcome == verdict::remove && head.has_key) queues.try_emplace(waiting_layout::queue_key(head));
            edits[message.head.record.id] = {message, outcome == verdict::replace ? std::optional{std::move(head)} : std::nullopt};
        }
        const std::uint64_t count = edits.size();
        if (const auto found = read_queues(queues); !found) return found.error();
        for (const edit& one : std::views::values(edits))
            if (!one.after && one.before.head.has_key) --queues[waiting_layout::queue_key(one.before.head)].size;
        if (const auto promoted = promote_successors(queues, edits); !promoted) return promoted.error();

        waiting_transaction transaction;
        for (const edit& one : std::views::values(edits)) {
            if (one.after)
                transaction.replace(one.before, *one.after);
            else
                transaction.erase(one.before);
        }
        for (const auto& [key, queue] : queues) transaction.set_queue(key, queue);
        const auto reply = write(transaction.take_operations());
        if (!reply) return reply.error();
        if (reply->is_committed) return count;
    }
    return waiting_contention();
}

core::result<std::vector<stored_waiting>> waiting_archive::due_fronts(const std::string& route, const due_request& request,
                                                                      const exclusions& excluded, bool& is_empty) {
    const auto limit =
        static_cast<std::uint32_t>(std::min<std::size_t>(excluded.size() + unreadable_.size() + request.max_messages, INT32_MAX));
    const std::string prefix = letter_layout::route_prefix(route);
    const auto reply = read({{.verb = server_verb::scan, .table = waiting_layout::due, .key = prefix, .limit = limit},
                             {.verb = server_verb::scan, .table = waiting_layout::behind, .key = prefix, .limit = 1}});
    if (!reply) return reply.error();
    const std::vector<server_entry>& entries = reply->outcomes.front().entries;
    is_empty = entries.empty() && reply->outcomes.back().entries.empty();  // an unreadable message never becomes a front
    std::vector<std::int64_t> ids;
    for (const server_entry& entry : entries) {
        if (waiting_layout::last_number(entry.key, 1) > request.now || ids.size() == request.max_messages) break;
        if (!excluded.contains(id_at_end(entry)) && !unreadable_.contains(id_at_end(entry))) ids.push_back(id_at_end(entry));
    }
    auto fronts = load(ids, parts::head);
    if (!fronts || fronts->empty()) return fronts;
    // An operator can remove a message that is being sent, and another process can postpone one after the scan.
    const auto busy_keys = std::ranges::to<std::set>(std::views::values(excluded));
    std::erase_if(*fronts, [&](const stored_waiting& front) {
        return front.head.due_at > request.now || (front.head.has_key && busy_keys.contains(front.head.key));
    });
    return fronts;
}

// By key.
core::result<std::map<std::uint64_t, std::vector<stored_waiting>>> waiting_archive::followers(std::span<const stored_waiting> fronts,
                                                                                              std::uint32_t max_messages) {
    queue_map queues;
    for (const stored_waiting& front : fronts)
        if (front.head.has_key && max_messages != 0) queues.try_emplace(waiting_layout::queue_key(front.head));
    if (const auto found = read_queues(queues); !found) return found.error();
    std::erase_if(queues, [](const auto& queue) { return queue.second.size < 2; });
    std::vector<std::pair<std::string, std::uint32_t>> limits;
    for (const auto& [key, queue] : queues) {
        const std::size_t share = (max_messages + queues.size() - limits.size() - 1) / (queues.size() - limits.size());
        const auto limit = static_cast<std::uint32_t>(std::min(share, static_cast<std::size_t>(queue.size - 1)));
        if (limit == 0) break;
        limits.emplace_back(key, limit);
        max_messages -= limit;
    }
    const auto lists = ids_behind(limits);
    if (!lists) return lists.error();
    auto loaded = load(std::ranges::to<std::vector>(std::views::join(*lists)), parts::head);
    if (!loaded) return loaded.error();
    const auto is_readable = [this](std::int64_t id) { return !unreadable_.contains(id); };
    std::set<std::int64_t> reachable;
    for (const std::vector<std::int64_t>& ids : *lists) reachable.insert(ids.begin(), std::ranges::find_if_not(ids, is_readable));
    std::map<std::uint64_t, std::vector<stored_waiting>> by_key;
    for (stored_waiting& message : *loaded)
        if (reachable.contains(message.head.record.id)) by_key[message.head.key].push_back(std::move(message));
    return by_key;
}

core::result<waiting_archive::due_messages> waiting_archive::find_due(const std::string& route, const due_request& request,
                                                                      const exclusions& excluded) {
    due_messages due;
    const auto fronts = due_fronts(route, request, excluded, due.is_empty);
    if (!fronts) return fronts.error();
    auto behind = followers(*fronts, request.max_messages - static_cast<std::uint32_t>(fronts->size()));
    if (!behind) return behind.error();

    std::vector<std::int64_t> ids;
    std::uint64_t bytes = 0;
    const auto take = [&](const waiting_head& head) {
        if (head.due_at > request.now || (!ids.empty() && bytes + head.record.size > request.max_bytes)) return false;
        ids.push_back(head.record.id);
        bytes += head.record.size;
        return true;
    };
    for (const stored_waiting& front : *fronts) {
        if (!take(front.head)) break;
        if (!front.head.has_key) continue;
        for (const stored_waiting& follower : (*behind)[front.head.key])
            if (!take(follower.head)) break;
    }
    auto messages = load(ids, parts::whole);
    if (!messages) return messages.error();
    // A body that cannot be decoded leaves a gap in its queue. The next call stops before it.
    if (std::ranges::none_of(ids, [this](std::int64_t id) { return unreadable_.contains(id); })) due.messages = std::move(*messages);
    return due;
}

core::result<std::vector<std::uint64_t>> waiting_archive::keys(const std::string& route) {
    std::vector<std::uint64_t> found;
    const auto add = [&found](const server_entry& entry) { found.push_back(waiting_layout::last_number(entry.key)); };
    if (const auto visited = each_entry(waiting_layout::queues, letter_layout::route_prefix(route), add); !visited) return visited.error();
    return found;
}

core::result<void> waiting_archive::each_entry(const char* table, const std::string& prefix,
                                               const std::function<void(const server_entry&)>& visit) {
    constexpr std::uint32_t entries_per_request = 16384;
    std::string after;
    while (true) {
        const auto entries = scan(table, prefix, after, entries_per_request);
        if (!entries) return entries.error();
        for (const server_entry& entry : *entries) visit(entry);
        if (entries->size() < entries_per_request) return {};
        after = entries->back().key;
    }
}

// Its queue is the one that counts a message which is neither behind nor a readable front. Of several, this takes the first.
core::result<void> waiting_archive::find_key_of_front(waiting_head& front) {
    const std::string prefix = letter_layout::route_prefix(front.record.route);
    std::map<std::uint64_t, std::int64_t> unexplained;  // how many messages of each queue have not been found
    std::vector<std::int64_t> ids;
    auto visited = each_entry(waiting_layout::queues, prefix, [&](const server_entry& entry) {
        unexplained[waiting_layout::last_number(entry.key)] = counter_value(entry);
    });
    if (!visited) return visited;
    visited = each_entry(waiting_layout::behind, prefix,
                         [&](const server_entry& entry) { --unexplained[waiting_layout::last_number(entry.key, 1)]; });
    if (!visited) return visited;
    visited = each_entry(waiting_layout::due, prefix, [&ids](const server_entry& entry) { ids.push_back(id_at_end(entry)); });
    if (!visited) return visited;
    for (const auto page : std::views::chunk(std::span{ids}, waiting_page_size)) {
        const auto others = load(page, parts::head);
        if (!others) return others.error();
        for (const stored_waiting& other : *others)
            if (other.head.has_key) --unexplained[other.head.key];
    }
    const auto found = std::ranges::find_if(unexplained, [](const auto& queue) { return queue.second > 0; });
    front.has_key = found != unexplained.end();
    if (front.has_key) front.key = found->first;
    return {};
}

// What the indexes say of a message. Its id is 0 if they do not have it.
core::result<waiting_head> waiting_archive::head_from_indexes(std::int64_t id) {
    constexpr std::size_t index_suffix_size = 17;  // the separator, a time or a key, and the id
    waiting_head head;
    for (const bool is_behind : {false, true}) {
        const auto visited = each_entry(is_behind ? waiting_layout::behind : waiting_layout::due, "", [&](const server_entry& entry) {
            if (id_at_end(entry) != id || entry.key.size() < index_suffix_size) return;
            head.record.id = id;
            head.record.route = entry.key.substr(0, entry.key.size() - index_suffix_size);
            head.has_key = head.is_behind = is_behind;
            (is_behind ? head.key : head.due_at) = waiting_layout::last_number(entry.key, 1);
        });
        if (!visited) return visited.error();
    }
    head.record.source = "{}";
    if (head.record.id == 0 || head.is_behind) return head;
    if (const auto found = find_key_of_front(head); !found) return found.error();
    return head;
}

core::result<void> waiting_archive::salvage(std::int64_t id) {
    const std::string key = waiting_layout::id_key(id);
    const auto values = read({{server_verb::get, waiting_layout::heads, key}, {server_verb::get, waiting_layout::bodies, key}});
    if (!values) return values.error();
    const std::vector<server_entry>& head = values->outcomes.front().entries;
    if (head.empty()) return {};
    const std::vector<server_entry>& bodies = values->outcomes.back().entries;
    const std::string body = bodies.empty() ? std::string{} : bodies.front().value;
    stored_waiting current{.version = head.front().version};
    if (!decode_letter(body, current.body)) {
        current.body = {};
        current.body.content.payload = body;
    }
    const std::uint64_t size = current.body.content.payload.value_or("").size();
    if (!decode_letter(head.front().value, current.head) || current.head.record.id != id) {
        auto indexed = head_from_indexes(id);
        if (!indexed) return indexed.error();
        if (indexed->record.id == 0) return {};
        current.head = std::move(*indexed);
        current.head.taken = size;
    }
    waiting_head readable = current.head;
    readable.record.size = size;
    readable.record.error = "its stored form could not be decoded";
    readable.due_at = INT64_MAX;
    waiting_transaction transaction;
    if (readable.is_behind) {  // it was not promoted if the messages before it have left meanwhile
        queue_map queues{{waiting_layout::queue_key(readable), {}}};
        if (auto found = read_queues(queues); !found) return found;
        const auto& [queue_key, queue] = *queues.begin();
        std::vector<std::int64_t> ids;
        const auto add = [&ids](const server_entry& entry) { ids.push_back(id_at_end(entry)); };
        if (auto visited = each_entry(waiting_layout::behind, queue_key, add); !visited) return visited;
        readable.is_behind = ids.empty() || ids.front() != id || std::ssize(ids) != queue.size;
        transaction.set_queue(queue_key, queue);
    }
    transaction.replace(current, readable);
    std::vector<server_operation> operations = transaction.take_operations();
    operations.push_back({server_verb::put, waiting_layout::bodies, key, encode_letter(current.body)});
    const auto reply = write(std::move(operations));
    if (!reply) return reply.error();
    if (!reply->is_committed) return waiting_contention();
    unreadable_.erase(id);
    return {};
}

core::result<std::vector<std::uint64_t>> waiting_archive::empty_keys(const std::string& route, std::span<const std::uint64_t> keys) {
    queue_map queues;
    for (const std::uint64_t key : keys) queues.try_emplace(letter_layout::route_prefix(route) + waiting_layout::number_key(key));
    if (const auto found = read_queues(queues); !found) return found.error();
    std::vector<std::uint64_t> empty;
    for (const auto& [key, queue] : queues)
        if (queue.size == 0) empty.push_back(waiting_layout::last_number(key));
    return empty;
}

core::result<std::vector<waiting_head>> waiting_archive::list(const letter_filter& filter, std::int64_t after, std::uint32_t most) {
    const std::set<std::int64_t> named(filter.ids.begin(), filter.ids.end());
    std::vector<waiting_head> heads;
    while (heads.size() < most) {
        std::vector<std::int64_t> ids{named.upper_bound(after), named.end()};
        if (named.empty()) {
            const auto entries = scan(waiting_layout::heads, "", waiting_layout::id_key(after), waiting_page_size);
            if (!entries) return entries.error();
            ids = std::ranges::to<std::vector>(std::views::transform(*entries, id_at_end));
        }
        if (ids.empty()) break;
        auto page = load(ids, parts::head);
        if (!page) return page.error();
        for (stored_waiting& message : *page)
            if (heads.size() < most && filter.matches(message.head.record)) heads.push_back(std::move(message.head));
        after = ids.back();
    }
    return heads;
}

core::result<std::vector<waiting_usage>> waiting_archive::usage_by_route() {
    const auto totals = scan(waiting_layout::totals, "", "", INT32_MAX);
    if (!totals) return totals.error();
    std::vector<waiting_usage> usages;
    for (const server_entry& total : *totals) {
        const std::size_t separator = total.key.rfind('\0');
        const std::string route = total.key.substr(0, separator);
        const std::string name = total.key.substr(separator + 1);
        if (usages.empty() || usages.back().route != route) usages.push_back({route});
        const auto amount = static_cast<std::uint64_t>(counter_value(total));
        if (name == waiting_layout::total_count) usages.back().count = amount;
        if (name == waiting_layout::total_behind) usages.back().behind = amount;
        if (name == waiting_layout::total_bytes) usages.back().bytes = amount;
    }
    std::erase_if(usages, [](const waiting_usage& usage) { return usage.count == 0; });
    for (waiting_usage& usage : usages) {
        const auto first = scan(waiting_layout::due, letter_layout::route_prefix(usage.route), "", 1);
        if (!first) return first.error();
        const auto next = load(std::ranges::to<std::vector>(std::views::transform(*first, id_at_end)), parts::head);
        if (next && !next->empty()) usage.next = next->front().head;
    }
    return usages;
}

core::result<void> waiting_archive::rebuild_indexes() {
    constexpr std::uint32_t messages_per_transaction = 64;
    std::int64_t last_id = 0;
    while (true) {
        const auto entries = scan(waiting_layout::heads, "", waiting_layout::id_key(last_id), messages_per_transaction);
        if (!entries) return entries.error();
        std::vector<stored_waiting> whole;
        std::vector<server_operation> removals;
        for (const server_entry& entry : *entries) {
            const std::int64_t id = id_at_end(entry);
            auto loaded = load({&id, 1}, parts::whole);
            if (!loaded) return loaded.error();
            if (!loaded->empty()) {
                whole.push_back(std::move(loaded->front()));
                last_id = id;
            } else {
                removals.push_back({server_verb::remove, waiting_layout::heads, entry.key});
                removals.push_back({server_verb::remove, waiting_layout::bodies, entry.key});
            }
        }
        if (const auto removed = write(std::move(removals)); !removed) return removed.error();
        if (auto appended = append(whole); !appended) return appended;
        if (entries->size() < messages_per_transaction) break;
    }
    const auto sequence = scan(waiting_layout::sequence, waiting_layout::last_id, "", 1);
    if (!sequence) return sequence.error();
    if (last_id <= (sequence->empty() ? 0 : counter_value(sequence->front()))) return {};
    const auto raised = write({{server_verb::put, waiting_layout::sequence, waiting_layout::last_id, std::to_string(last_id)}});
    if (!raised) return raised.error();
    return {};
}

std::set<std::string> routes_with_waiting(const letter_location& location) {
    const auto usages = waiting_archive{location}.usage_by_route();
    if (!usages) return {};
    return std::ranges::to<std::set>(std::views::transform(*usages, &waiting_usage::route));
}

}  // namespace mqb::state
