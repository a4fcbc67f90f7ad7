// The part of table_mapper that decides which actions apply a message.
#include "table_mapper.hpp"

namespace mqb::sqlx {

namespace {

std::string_view old_row_of(const outgoing& item, const changes::row_values& decoded) {
    if (!decoded.before.empty()) return decoded.before;
    return item.metadata(item.change.server == changes::origin::mysql ? "mysql.old_row" : "postgres.old_row");
}

}  // namespace

void table_mapper::plan(const outgoing& item) {
    using changes::operation;
    if (table_->payload) return plan_payload(item.message);
    rows_.set_source(item.change.server);
    const operation action = item.change.action;
    if (action == operation::record) return plan_record(item);
    if (action == operation::truncate) return plan_truncate(item);
    if (action == operation::tombstone) return plan_tombstone(item);

    if (config_.key_from == "none" || config_.key_from == "kafka_position") {
        if (action != operation::remove) return plan_record(item);
        if (config_.on_delete.text == "ignore") return;
        throw sdk::rejected("key_from: a delete cannot find its row; to skip deletes, set on_delete: ignore");
    }
    if (table_->key.empty() && !prefers_own_key_) {
        if (action != operation::insert) warn_once("captured updates and deletes are inserted as new rows; set `key` to apply them");
        return plan_record(item);
    }
    notice_source_table(item);
    if (action == operation::remove && config_.on_delete.text == "ignore") return;
    // A table that was created as the parent of a foreign key gets its primary key with its first change.
    if (table_->key.empty() && config_.auto_create_table && !decode(item).key.empty()) assign_row(item);
    if (table_->key.empty()) return plan_without_key(item);
    if (action != operation::remove) return plan_new_row(item);
    const bool asks_for_deletes = config_.on_delete.text == "delete" || config_.mirror || config_.format == "debezium";
    if (item.change.server != changes::origin::mongodb || asks_for_deletes) return plan_removal(item);
    warn_once("a delete from a MongoDB capture is written as an upsert, so its row stays; to apply deletes, set on_delete: delete");
    plan_record(item);
}

void table_mapper::plan_payload(sdk::message_view message) {
    const std::size_t index = table_->payload.value();
    const type kind = table_->columns[index].kind == type::binary ? type::binary : type::text;
    row_.set(index, message.is_null() ? value{} : value{kind, message.text()});
    actions_.push_back(row_action::insert);
}

void table_mapper::plan_record(const outgoing& item) {
    const changes::row_values& decoded = assign_row(item);
    if (config_.format == "debezium" && !decoded.unchanged.empty())
        warn_once(
            "a field with Debezium's placeholder for an unchanged value is not written, so a new row lacks it; set REPLICA IDENTITY FULL "
            "on the source table");
    plan_upsert();
}

// An INSERT that lacks a required column fails even if it would end as an update.
void table_mapper::plan_upsert() {
    const bool is_complete = std::ranges::all_of(table_->required, [&](std::size_t index) { return row_.has(index); });
    if (is_complete || table_->key.empty()) return actions_.push_back(row_action::insert);
    actions_.push_back(row_action::update);
    actions_.push_back(row_action::insert_missing);
}

// For a captured insert or update.
void table_mapper::plan_new_row(const outgoing& item) {
    if (!item.metadata("cdc.snapshot_pending").empty()) return;  // the snapshot delivers the row after its parents
    const changes::row_values& decoded = assign_row(item);
    if (config_.on_truncate.text == "delete" || config_.mirror) {
        if (!has_several_sources_ && !item.change.is_snapshot) truncates_.note_change(item.metadata("postgres.lsn"));
    }
    // After a separate delete, which may travel in another partition, the old key can already belong to a new row.
    const bool may_move = item.change.action == changes::operation::update && !item.change.is_old_key_deleted;
    if (may_move && config_.on_delete.text != "ignore")
        plan_move(item, decoded.old_key.empty() ? old_row_of(item, decoded) : decoded.old_key);
    if (decoded.unchanged.empty()) return plan_upsert();

    // Our own capture omits such a value only if a later change removes or replaces the row.
    const bool is_from_debezium = config_.format == "debezium" && item.change.source.empty();
    if (is_from_debezium && item.change.action == changes::operation::insert && !has_stored_row(row_action::find))
        throw sdk::rejected("the event creates a row without the value of ", broker::quoted(decoded.unchanged.front()),
                            "; set REPLICA IDENTITY FULL on the source table");
    const bool is_first_delivery = output_.positions != nullptr && output_.positions->excludes_repeats();
    if (is_from_debezium && item.change.is_old_key_deleted && !is_first_delivery)
        warn_once(
            "a key change omits an unchanged large value, so a redelivery after its key was reused gives the row another row's value; set "
            "REPLICA IDENTITY FULL on the source table");
    const bool may_lack_row = actions_.empty() && (is_from_debezium || !config_.mirror);
    if (may_lack_row && !has_stored_row(row_action::find)) {
        output_.host.count("changes_without_row", 1);
        warn_once(sdk::join("an update that omits a large value is skipped because ", table_->sql_name,
                            " lacks its row; unless a later change removes that row, take a snapshot or set REPLICA IDENTITY FULL"));
    }
    actions_.push_back(row_action::update);
}

// Gives the row with `old_key` the key of the current row. An update keeps its other columns and the rows that refer to it.
void table_mapper::plan_move(const outgoing& item, std::string_view old_key) {
    if (old_key.empty()) return;
    rows_.assign_identity(old_fields_.read_object(old_key), old_row_);
    bool differs = false, changes_identity = false;
    for (const std::size_t index : table_->key) {
        if (!old_row_.has_value(index)) return;
        if (old_row_.cells[index].data == row_.cells[index].data) continue;
        differs = true;
        changes_identity = changes_identity || table_->columns[index].is_always_identity;
    }
    if (!differs) return;
    if (changes_identity) {
        const std::string problem = sdk::join("the key of ", table_->sql_name, " cannot be updated unless it is GENERATED BY DEFAULT");
        if (has_children(item)) throw sdk::rejected(problem);
        warn_once(problem + ", so a row whose key changes is deleted and inserted");
        return actions_.push_back(row_action::remove_old);
    }
    // If the new key exists, either the change is repeated and the old row has to go, or the target's cascade has applied it and may
    // have moved another row to the old key.
    const bool is_first_delivery = output_.positions != nullptr && output_.positions->excludes_repeats();
    const bool keeps_old_row = is_first_delivery && has_cascading_key();
    actions_.push_back(row_action::move);
    if (!keeps_old_row) actions_.push_back(row_action::remove_old);
}

void table_mapper::plan_tombstone(const outgoing& item) {
    if (config_.on_delete.text == "delete" && !table_->key.empty()) return plan_removal(item);
    if (config_.on_delete.text == "ignore" || config_.format == "debezium") return;
    throw sdk::rejected("the message is a tombstone; to delete its row, set `key` and on_delete: delete, or else on_delete: ignore");
}

// The delete of a key change becomes an update, unless later changes of the new key can overtake it, or the route may send the other
// half elsewhere. Tables with foreign keys need all their changes in order anyway.
void table_mapper::plan_removal(const outgoing& item) {
    const changes::row_values& decoded = decode(item);
    const bool expects_other_half = item.is_direct() && prefers_own_key_;
    if (!decoded.new_key.empty() && (expects_other_half || has_children(item))) {
        rows_.assign_identity(fields_.read_object(decoded.new_key), row_);
        if (std::ranges::all_of(table_->key, [&](std::size_t index) { return row_.has_value(index); })) return plan_move(item, decoded.row);
    }
    rows_.assign_identity(fields_of(item, decoded), row_);
    rows_.require_key(row_);
    actions_.push_back(row_action::remove);
}

void table_mapper::plan_without_key(const outgoing& item) {
    const bool is_removal = item.change.action == changes::operation::remove;
    const changes::row_values& decoded = is_removal ? decode(item) : assign_row(item);
    if (!decoded.key.empty()) throw sdk::rejected("the table ", table_->sql_name, " has no primary key; give it that of its source");
    if (item.change.action == changes::operation::insert) {
        if (config_.mirror && !item.metadata("cdc.snapshot_restart").empty()) actions_.push_back(row_action::remove_all);
        return actions_.push_back(row_action::insert);
    }
    const std::string_view old_row = is_removal ? decoded.row : old_row_of(item, decoded);
    if (old_row.empty()) throw sdk::rejected("the table ", table_->sql_name, " has no primary key, and the update lacks the old row");
    rows_.assign_identity(old_fields_.read_object(old_row), old_row_);
    rows_.require_key(old_row_);
    if (has_stored_row(row_action::find_equal)) return actions_.push_back(is_removal ? row_action::remove_equal : row_action::update_equal);
    output_.host.count("changes_without_row", 1);
    warn_once(sdk::join(
        "an update or delete is skipped because no row of ", table_->sql_name,
        " equals its old row; unless a cascade or the snapshot covers it, the table differs from its source. Give both a primary key"));
}

bool table_mapper::has_stored_row(row_action search) {
    const row_shape& shape = *statements_.value().shape(search, row_, old_row_);
    const values parameters = parameters_of(shape);
    statement query = output_.database.sql(shape.head);
    query.parameters.assign(parameters.begin(), parameters.end());
    query.has_message_values = true;
    return !output_.writer.drain().rows(query).empty();
}

void table_mapper::plan_truncate(const outgoing& item) {
    std::string_view policy = config_.on_truncate.text;
    if (policy.empty()) policy = config_.mirror ? "delete" : "reject";
    if (policy == "reject") throw sdk::rejected("the source table was truncated; set on_truncate to delete or ignore");
    if (policy == "ignore") return;
    if (item.change.is_partition_truncate) {
        const std::string name = lower_case(table_->location.name);
        const std::string partition = lower_case(item.change.table);
        // A template may add a prefix or suffix to the name of the partition.
        const bool mirrors_partition = config_.table.has_tokens() ? name.find(partition) != std::string::npos : name == partition;
        if (!mirrors_partition || table_->location.name == item.change.root_table)
            throw sdk::rejected("a partition of the source table was truncated, and its rows cannot be told from the others");
    }
    notice_source_table(item);
    if (!has_several_sources_) truncates_.admit_truncate(item.metadata("postgres.lsn"));
    actions_.push_back(row_action::remove_all);
}

// MySQL runs no cascade for a truncate, or in a session without foreign_key_checks.
bool table_mapper::bypasses_cascades(const outgoing& item) {
    if (item.change.server != changes::origin::mysql) return false;
    const bool is_unchecked = item.change.action == changes::operation::truncate || item.metadata("mysql.foreign_key_checks") == "false";
    if (!is_unchecked || output_.database.language.text.foreign_key_bypass_grant.empty()) return is_unchecked;
    return item.change.action != changes::operation::insert && has_children(item);  // PostgreSQL needs a privilege for it
}

void table_mapper::notice_source_table(const outgoing& item) {
    const std::string_view schema = item.source_schema(), table = item.source_table();
    if (has_several_sources_ || table.empty()) return;
    if (source_.name.empty()) source_ = {std::string(schema), std::string(table)};
    if (table == source_.name && schema == source_.schema) return;
    const std::string problem = sdk::join(
        "changes of both ", source_.schema, '.', source_.name, " and ", schema, '.', table, " are applied to the table ", table_->sql_name,
        ", where they can overwrite or delete each other's rows; capture one table, or use a template in `table`");
    if (config_.mirror) throw sdk::rejected(problem, " that tells them apart, and that names no captured table");
    has_several_sources_ = true;
    output_.host.warn(problem);
}

void table_mapper::warn_once(std::string_view text) {
    if (warnings_.contains(text)) return;
    warnings_.emplace(text);
    output_.host.warn(text);
}

}  // namespace mqb::sqlx
