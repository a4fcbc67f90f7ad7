#include "comparison.hpp"

#include <mqb/sdk/status.hpp>

#include <algorithm>
#include <chrono>

namespace mqb::mirror {

namespace {

std::string_view compared_entry(sdk::message_view message, std::string_view key) {
    const auto entry = message.metadata().get(key);
    return entry ? entry->value() : "";
}

}  // namespace

void comparison::take(sdk::message_view message) {
    const std::optional<marker> content = marker_of(message);
    const std::pair<std::string, std::string> name(compared_entry(message, "cdc.schema"), compared_entry(message, "cdc.table"));
    if (!content && !tables_.contains(name)) return;
    progress& entry = tables_[name];
    if (entry.shown.result) {
        if (content && content->kind == marker_kind::digest) ++entry.shown.digests;
        return;
    }
    try {
        if (!content) return take_row(entry, message);
        entry.shown.schema = name.first;
        entry.shown.table = name.second;
        if (!content->pass.empty()) entry.pass = content->pass;
        if (content->kind == marker_kind::digest) ++entry.shown.digests;
        if (content->kind == marker_kind::set_aside || content->kind == marker_kind::drop)
            return conclude(entry, {.reason = content->reason});
        const bool follows_migration = std::ranges::count(content->causes, pass_cause::changed_rows) > 0;
        const bool has_other_columns = compared_entry(message, "cdc.columns") != entry.definition;
        const bool is_redefined = content->kind == marker_kind::begin && (follows_migration || has_other_columns);
        if (!entry.table || is_redefined) open(entry, message, *content);
        if (!entry.facts.obstacle.empty()) return conclude(entry, {.reason = entry.facts.obstacle});
        take_marker(entry, *content);
    } catch (const sdk::failure& failed) {
        conclude(entry, {.reason = failed.what()});
        if (failed.answer == sdk::status::disconnected) throw;
    }
}

void comparison::abandon() {
    for (auto& [name, entry] : tables_)
        if (entry.table) conclude(entry, {.reason = "the connection to the target was lost; verify the table again"});
}

report comparison::status() const {
    report response;
    response.tables.reserve(tables_.size());
    for (const auto& [name, entry] : tables_) response.tables.push_back(entry.shown);
    return response;
}

void comparison::open(progress& entry, sdk::message_view message, const marker& first) {
    entry.table.reset();
    entry.table = target_.open_table(message, first);
    entry.facts = entry.table->facts();
    entry.definition = compared_entry(message, "cdc.columns");
    entry.is_reshaped = !compared_entry(message, "mqb.reshaped").empty();
    entry.shown.target = entry.facts.name;
    entry.shown.takes_digests = entry.facts.exists && entry.facts.takes_digests;
}

void comparison::take_marker(progress& entry, const marker& content) {
    switch (content.kind) {
        case marker_kind::digest: return take_digest(entry, content);
        case marker_kind::begin:
            entry.current = stage::pass;
            entry.rows = 0;
            entry.doubt.clear();
            if (content.spans.empty()) entry.digested_rows = 0;
            if (entry.facts.exists) entry.table->begin(content);
            return;
        case marker_kind::end:
            if (entry.current != stage::pass) throw sdk::rejected("a pass has ended that had not begun");
            entry.current = stage::changes;
            if (entry.facts.exists) entry.suspects = entry.table->find_suspects(content);
            return;
        case marker_kind::doubt: entry.doubt = content.reason; return;
        case marker_kind::finish: return finish(entry);
        default: return;
    }
}

void comparison::take_digest(progress& entry, const marker& content) {
    std::optional<bool> is_equal;
    if (entry.shown.takes_digests) is_equal = entry.table->has_digest(content);
    entry.shown.takes_digests = is_equal.has_value();
    if (is_equal.value_or(false))
        entry.digested_rows += content.rows;
    else
        entry.shown.unequal_spans.push_back(entry.shown.digests - 1);
}

void comparison::take_row(progress& entry, sdk::message_view message) {
    if (entry.current == stage::changes && entry.suspects > 0) entry.table->excuse(message);
    if (entry.current != stage::pass) return;
    ++entry.rows;
    if (entry.facts.exists) entry.table->add_row(message);
}

void comparison::finish(progress& entry) {
    const bool has_equal_digests = entry.current == stage::digests && entry.shown.digests > 0 && entry.shown.unequal_spans.empty();
    if (entry.current != stage::changes && !has_equal_digests)
        return conclude(entry, {.reason = entry.doubt.empty() ? "the source has not sent all rows" : entry.doubt});
    pass_result result;
    if (!entry.facts.exists) {
        result.missing = entry.rows;
        // Behind a step, only a row can create the table.
        if (entry.rows > 0 || !entry.is_reshaped) result.reason = "the target has no table " + entry.facts.name;
    } else if (!has_equal_digests) {
        result = entry.table->remaining();
        result.in_flight = entry.suspects - std::min(entry.suspects, result.missing + result.extra + result.different);
    }
    if (entry.facts.keeps_extra_rows) std::swap(result.kept, result.extra);
    result.rows = entry.digested_rows + entry.rows;
    const bool is_equal = result.missing + result.extra + result.different == 0 && result.reason.empty();
    if (!is_equal && !entry.doubt.empty()) return conclude(entry, {.reason = entry.doubt, .rows = result.rows});
    result.outcome = is_equal ? verdict::equal : verdict::different;
    if (entry.facts.exists) result.saved = entry.table->saved_tables();
    entry.table->record(result);
    conclude(entry, std::move(result));
}

void comparison::conclude(progress& entry, pass_result result) {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    result.time_ms = static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::milliseconds>(now).count());
    result.pass = entry.pass;
    entry.shown.state = result.outcome == verdict::equal ? table_state::in_step : table_state::in_doubt;
    entry.shown.takes_digests = false;
    entry.shown.result = std::move(result);
    entry.table.reset();
}

}  // namespace mqb::mirror
