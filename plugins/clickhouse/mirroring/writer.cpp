#include "writer.hpp"

#include "mirror/pass_rows.hpp"

namespace mqb::clickhouse::mirroring {

using changes::operation;

writer::writer(server& database, state_table& state, mirror::follower& follower, incoming& item, bool is_ordered)
    : context_{database, state, follower, item, [this] { commit(); }, is_ordered}, settings_(database.settings()) {
    follower.open();
    if (state.has_lost_writes()) {
        follower.doubt_all("the target lacks writes that it has confirmed, as after a restore");
        state.forget_writes();
    }
    for (table_progress& stored : state.load_progress()) {
        if (stored.route != state.owner()) continue;
        table_progress& progress = tables_[{stored.target, stored.schema, stored.table}].progress;
        progress = std::move(stored);
        for (const cascade& link : progress.cascades) children_[link.table].insert(&progress);
    }
}

bool writer::take(sdk::message_view message) try { return dispatch(message); } catch (const sdk::failure& error) {
    if (error.answer != sdk::status::rejected) throw;
    commit();
    const std::string_view table = context_.item.metadata("cdc.table");
    throw sdk::bad_config("the mirror stops at a change", table.empty() ? "" : " of " + sdk::broker::quoted(table),
                          ", and resumes there when the route is restarted: ", error.what());
}

bool writer::dispatch(sdk::message_view message) {
    incoming& item = context_.item;
    item.read(message);
    const std::optional<mirror::marker> notice = mirror::marker_of(message);
    if (item.table().starts_with("mqb_") || (!notice && is_ignored())) return false;
    context_.follower.require_no_cut_over();
    mirrored_table& table = current_table();
    if (item.change().is_snapshot) context_.follower.count_row(table.subject(), message);
    std::optional<stream_position> position = position_of(message, item.change());
    if (position && context_.is_ordered && table.progress().covers(*position)) {
        context_.database.host().count("changes_already_applied", 1);
        return false;
    }
    const bool has_new_parent = note_cascades(table);
    if (notice) table.follow(*notice);
    const bool has_effect = notice || apply(table);
    if (position && has_new_parent) doubt_late_children(*position);
    if (position) advance(table, std::move(*position));
    changed_.insert(&table);
    return has_effect;
}

// Debezium's tombstone follows a delete event, and may name neither its table nor its row.
bool writer::is_ignored() {
    const incoming& item = context_.item;
    const operation action = item.change().action;
    if (item.table().empty() && item.metadata("postgres.operation") == "message") return true;
    if (action == operation::none) return !item.source().key;  // an ALTER TABLE can add a foreign key
    if (action == operation::truncate && settings_.ignores_truncates()) {
        mirror::follower::table* const subject = context_.follower.find(item.schema(), item.table());
        if (subject != nullptr) context_.follower.keep_truncated_rows(*subject);
    }
    if (action == operation::truncate) return settings_.ignores_truncates();
    if (item.is_removal() && settings_.ignores_deletes()) return true;
    if (action == operation::remove) expects_tombstones_ = true;
    if (action != operation::tombstone || settings_.format != changes::format::debezium) return false;
    if (!item.table().empty() && item.metadata("key").starts_with('{')) return false;
    if (!std::exchange(expects_tombstones_, true))
        context_.database.host().warn(
            "a tombstone without a delete event was skipped; with format: debezium, only delete events remove rows");
    return true;
}

mirrored_table& writer::current_table() {
    constexpr std::size_t max_tables = 10'000;
    incoming& item = context_.item;
    table_name name = item.target();
    const table_key key{name.text(), std::string(item.schema()), std::string(item.table().empty() ? name.name : item.table())};
    if (const auto known = tables_.find(key); known != tables_.end() && known->second.table) return *known->second.table;
    for (auto other = tables_.lower_bound({key[0], "", ""}); other != tables_.end() && other->first[0] == key[0]; ++other)
        if (other->first != key && other->second.progress.has_table)
            throw sdk::rejected("the table ", key[0], " mirrors ", other->first[1], '.', other->first[2],
                                "; use a template in `table` that tells the sources apart, or after a rename delete the rows with this "
                                "target in mqb_mirror_positions");
    if (tables_.size() >= max_tables && !tables_.contains(key)) throw sdk::rejected("the mirror has more than ", max_tables, " tables");
    entry& added = tables_[key];
    if (added.progress.route.empty())
        added.progress = {.route = context_.state.owner(), .schema = key[1], .table = key[2], .target = key[0]};
    return added.table.emplace(context_, std::move(name), added.progress);
}

// The source reads its foreign keys from the catalog, which can be ahead of the log. So only a snapshot proves that one is gone.
// Returns whether there is a new one.
bool writer::note_cascades(mirrored_table& table) {
    const incoming& item = context_.item;
    table_progress& progress = table.progress();
    if (!item.source().key || item.source().cascades == progress.cascades) return false;
    const bool has_new =
        std::ranges::any_of(item.source().cascades, [&](const cascade& link) { return std::ranges::count(progress.cascades, link) == 0; });
    if (item.change().is_snapshot) progress.cascades.clear();
    for (const cascade& link : item.source().cascades) {
        if (std::ranges::count(progress.cascades, link) == 0) progress.cascades.push_back(link);
        children_[link.table].insert(&progress);
    }
    return has_new;
}

// A parent's delete in another partition can arrive before the first message that names the foreign key.
void writer::doubt_late_children(const stream_position& position) {
    const auto is_elsewhere = [&](const stream_position& last) { return last.partition != position.partition; };
    for (const auto& [key, parent] : tables_)
        if (parent.progress.has_removed_keys && std::ranges::any_of(parent.progress.positions, is_elsewhere))
            doubt_children(parent.progress, [](const cascade&) { return true; });
}

// The truncates and markers of a table that has markers rely on one partition.
void writer::advance(mirrored_table& table, stream_position position) {
    table_progress& progress = table.progress();
    const std::size_t partitions = progress.positions.size();
    progress.advance(std::move(position));
    if (progress.positions.size() < 2 || !table.subject().record.is_announced) return;
    if (progress.positions.size() > partitions || context_.item.change().action == operation::truncate)
        context_.follower.doubt(table.subject(),
                                "its changes come through several partitions, which keep no order; see "
                                "docs/tasks/mirror-a-database.md#mirror-a-database-through-kafka");
}

bool writer::apply(mirrored_table& table) {
    using kind = mirror::row_message::kind;
    const incoming& item = context_.item;
    const changes::change& change = item.change();
    if (change.action == operation::none) return false;
    if (change.server == changes::origin::mysql && !table.progress().has_removed_keys)
        table.progress().has_removed_keys = item.is_removal() || !item.metadata("mysql.old_key").empty();
    if (children_.contains(table.progress().table)) doubt_children(table.progress(), std::bind_front(&writer::triggers, this));
    const bool awaits_snapshot =
        !change.is_snapshot && table.subject().record.is_announced && !item.metadata("cdc.snapshot_pending").empty();
    if (awaits_snapshot) return false;
    mirror::row_message message{change.is_snapshot ? kind::snapshot_row : kind::change, item.metadata(mirror::pass_key)};
    message.precedes_rows = !item.metadata(mirror::unread_key).empty();
    if (item.is_removal()) message.what = kind::removal;
    if (change.action == operation::truncate) message.what = kind::truncate;
    const std::size_t bytes = table.apply(message);
    bytes_ += bytes;
    is_full_ = is_full_ || table.is_full() || bytes_ / 4 >= settings_.max_request_bytes;  // a small cell takes more memory than text
    return bytes != 0 || message.what == kind::truncate;
}

bool writer::triggers(const cascade& link) const {
    const incoming& item = context_.item;
    if (item.metadata("mysql.foreign_key_checks") == "false") return false;
    if (item.is_removal()) return item.change().is_key_change_delete ? link.on_update : link.on_delete;
    if (item.change().action != operation::update || !link.on_update) return false;
    const bool refers_to_key = item.source().key && std::ranges::is_permutation(link.referenced, *item.source().key);
    return !refers_to_key || !item.metadata("mysql.old_key").empty();
}

void writer::doubt_children(const table_progress& parent, const std::function<bool(const cascade&)>& is_triggered) {
    std::vector<const table_progress*> affected = {&parent};
    for (std::size_t index = 0; index < affected.size(); ++index) {
        const table_progress& cause = *affected[index];
        const auto children = children_.find(cause.table);
        if (children == children_.end()) continue;
        for (const table_progress* const child : children->second) {
            const auto reaches_child = [&](const cascade& link) {
                const bool is_parent = link.table == cause.table && (link.schema.empty() ? child->schema : link.schema) == cause.schema;
                return is_parent && (index > 0 || is_triggered(link));
            };
            if (std::find(affected.begin() + 1, affected.end(), child) == affected.end() &&
                std::ranges::any_of(child->cascades, reaches_child))
                affected.push_back(child);
        }
    }
    for (const table_progress* const child : std::span(affected).subspan(1)) {
        // Without a target's name, the follower asks the table nothing.
        mirror::follower::table& subject = context_.follower.enter(child->schema, child->table, {}, current_table());
        if (!subject.record.is_dropped)
            context_.follower.miss_removal(subject, "a foreign key's cascade may have changed its rows, which MySQL does not log");
    }
}

void writer::commit() {
    context_.follower.save_row_counts();
    std::vector<const table_progress*> progress;
    progress.reserve(changed_.size());
    for (mirrored_table* const table : changed_) {
        table->prepare_commit();
        progress.push_back(&table->progress());
    }
    context_.state.save_progress(progress);
    for (mirrored_table* const table : changed_) table->finish_commit();
    changed_.clear();
    bytes_ = 0;
    is_full_ = false;
}

}  // namespace mqb::clickhouse::mirroring
