#include "change_planner.hpp"

namespace mqb::sqlx {

namespace {

std::string_view old_row_of(const outgoing& item, const changes::row_values& decoded) {
    if (!decoded.before.empty()) return decoded.before;
    return item.metadata(item.change.server == changes::origin::mysql ? "mysql.old_row" : "postgres.old_row");
}

bool has_columns_for(const target_table& table, field_span fields) {
    return std::ranges::all_of(fields, [&](const json_field& field) { return table.find(field.name) != nullptr; });
}

bool adds_cells(const target_table& table, const table_row& row, const table_row& old_row) {
    for (std::size_t index = 0; index < table.columns.size(); ++index)
        if (row.has(index) && !old_row.has(index)) return true;
    return false;
}

}  // namespace

change_planner::change_planner(sdk::host_ref host, const config& options, const dialect& language, table_lookup& lookup)
    : host_(host), config_(options), language_(language), lookup_(lookup) {}

void change_planner::adopt(std::shared_ptr<const target_table> table) {
    table_ = std::move(table);
    ambiguous_columns_ = ambiguous_columns_of(*table_);
    rows_.adopt(*table_);
    row_.clear(table_->columns.size());
}

const changes::row_values& change_planner::decode(const outgoing& item) const {
    changes::target target;
    target.type_of = [this](std::string_view name) -> std::string_view {
        const column* const found = table_->find(name);
        if (found == nullptr) return {};
        if (found->kind == type::json) return "json";  // MariaDB declares it as longtext
        return found->base_type.empty() ? found->declared_type : found->base_type;
    };
    target.is_in_key = [this](std::string_view name) {
        const column* const found = table_->find(name);
        return std::ranges::any_of(table_->key, [&](std::size_t index) { return &table_->columns[index] == found; });
    };
    if (table_->key.size() == 1) target.key_column = table_->columns[table_->key.front()].name;
    target.server = language_.traits.origin;
    return item.reader.values(target);
}

field_span change_planner::fields_of(const outgoing& item, const changes::row_values& decoded) {
    const field_span selected = selection_.apply(item, fields_.read_object(decoded.row), decoded.key);
    const field_span typed = typed_.apply_to_payload(selected, item.row_type.get(), table_.get());
    const bool may_guess = config_.on_unknown_encoding == changes::guess_policy::warn;
    if (ambiguous_columns_.empty() || config_.format != changes::format::row || may_guess) return typed;
    const std::string problem = unwrapped_value_problem(item, typed, *table_, ambiguous_columns_);
    if (problem.empty()) return typed;
    if (config_.mirror || config_.on_unknown_encoding) throw sdk::rejected(problem);
    warn_once(problem);  // a step may have converted the value
    return typed;
}

// A field without a column may belong to one that was just added. The transaction would notice that too, but has to reconnect.
const changes::row_values& change_planner::assign_row(const outgoing& item) {
    const changes::row_values* decoded = &decode(item);
    field_span fields = fields_of(item, *decoded);
    if (lookup_.extend(item, fields, decoded->key) || (rows_.suggests_new_column(fields) && lookup_.refresh(item))) {
        decoded = &decode(item);
        fields = fields_of(item, *decoded);
    }
    rows_.assign_row(fields, decoded->json_nulls, row_);
    return *decoded;
}

void change_planner::assign_old_row(const outgoing& item, std::string_view json, std::span<const std::string> json_nulls) {
    const field_span fields = old_typed_.apply(old_fields_.read_object(json), item.row_type.get(), table_.get());
    rows_.assign_identity(fields, old_row_, json_nulls);
}

// The old key is metadata, which a step that renames fields does not change.
void change_planner::warn_of_renamed_key(field_span old_key) {
    if (has_columns_for(*table_, old_key)) return;
    lookup_.note_difference("a row may have stayed under its old key");
    warn_once(sdk::join("a key has changed in the source, but ", table_->sql_name,
                        " lacks a column of that key, so the old row can remain; set split_key_change: true on the capture"));
}

std::span<const row_action> change_planner::plan(const outgoing& item) {
    actions_.clear();
    plan_message(item);
    return actions_;
}

void change_planner::plan_message(const outgoing& item) {
    using changes::operation;
    if (table_->payload) return plan_payload(item.message);
    rows_.set_source(item.change.server);
    const operation action = item.change.action;
    if (action == operation::record) return plan_record(item);
    if (action == operation::truncate) return plan_truncate(item);
    if (action == operation::tombstone) return plan_tombstone(item);

    if (config_.key_from == key_source::none || config_.key_from == key_source::kafka_position) {
        if (action != operation::remove) return plan_record(item);
        if (policy_.deletes == delete_policy::ignore) return;
        throw sdk::rejected("key_from: a delete cannot find its row; to skip deletes, set on_delete: ignore");
    }
    // The host passes a delete to such a table only if the route has tested the operation.
    if (table_->key.empty() && !table_->prefers_own_key) return plan_record(item);
    notice_source_table(item);
    if (action == operation::remove && policy_.deletes == delete_policy::ignore) return;
    // A table that was created as the parent of a foreign key gets its primary key with its first change.
    if (table_->key.empty() && config_.create && !decode(item).key.empty()) assign_row(item);
    if (table_->key.empty()) return plan_without_key(item);
    if (action != operation::remove) return plan_new_row(item);
    const bool asks_for_deletes = policy_.deletes == delete_policy::apply || config_.mirror || config_.format == changes::format::debezium;
    if (item.change.server != changes::origin::mongodb || asks_for_deletes) return plan_removal(item);
    warn_once("a delete from a MongoDB capture is written as an upsert, so its row stays; to apply deletes, set on_delete: delete");
    plan_record(item);
}

void change_planner::plan_payload(sdk::message_view message) {
    const std::size_t index = table_->payload.value();
    const type kind = table_->columns[index].kind == type::binary ? type::binary : type::text;
    row_.set(index, message.is_null() ? value{} : value{kind, message.text()});
    actions_.push_back(row_action::insert);
}

void change_planner::plan_record(const outgoing& item) {
    const changes::row_values& decoded = assign_row(item);
    if (config_.format == changes::format::debezium && !decoded.unchanged.empty())
        warn_once(
            "a field with Debezium's placeholder for an unchanged value is not written, so a new row lacks it; set REPLICA IDENTITY FULL "
            "on the source table");
    plan_upsert();
}

// An INSERT that lacks a required column fails even if it would end as an update.
void change_planner::plan_upsert() {
    const bool is_complete = std::ranges::all_of(table_->required, [&](std::size_t index) { return row_.has(index); });
    if (is_complete || table_->key.empty()) return actions_.push_back(row_action::insert);
    actions_.push_back(row_action::update);
    actions_.push_back(row_action::insert_missing);
}

// For a captured insert or update.
void change_planner::plan_new_row(const outgoing& item) {
    if (!item.metadata("cdc.snapshot_pending").empty()) return;  // the snapshot delivers the row after its parents
    const changes::row_values& decoded = assign_row(item);
    if (item.change.server == changes::origin::mongodb) rows_.clear_absent_cells(row_, item.change.action == changes::operation::update);
    if (policy_.truncates == truncate_policy::apply || config_.mirror) {
        const bool is_late = !item.change.is_snapshot && truncates_.note_change(item.metadata("postgres.lsn"));
        if (is_late) lookup_.note_difference("a change has arrived behind a later truncate");
    }
    // After a separate delete, which may travel in another partition, the old key can already belong to a new row.
    const bool may_move = item.change.action == changes::operation::update && !item.change.is_old_key_deleted;
    if (may_move && policy_.deletes != delete_policy::ignore) {
        if (!decoded.old_key.empty()) warn_of_renamed_key(old_fields_.read_object(decoded.old_key));
        plan_move(item, decoded.old_key.empty() ? old_row_of(item, decoded) : decoded.old_key);
    }
    if (decoded.unchanged.empty()) return plan_upsert();

    // Our own capture omits such a value only if a later change removes or replaces the row.
    const bool is_from_debezium = config_.format == changes::format::debezium && item.change.source.empty();
    if (is_from_debezium && item.change.action == changes::operation::insert && !lookup_.has_stored_row(row_action::find))
        throw sdk::rejected("the event creates a row without the value of ", broker::quoted(decoded.unchanged.front()),
                            "; set REPLICA IDENTITY FULL on the source table");
    const bool is_first_delivery = lookup_.excludes_repeats();
    if (is_from_debezium && item.change.is_old_key_deleted && !is_first_delivery)
        warn_once(
            "a key change omits an unchanged large value, so a redelivery after its key was reused gives the row another row's value; set "
            "REPLICA IDENTITY FULL on the source table");
    const bool may_lack_row = actions_.empty() && (is_from_debezium || !config_.mirror);
    if (may_lack_row && !lookup_.has_stored_row(row_action::find)) {
        host_.count("changes_without_row", 1);
        report_difference(
            sdk::join("an update that omits a large value is skipped because ", table_->sql_name,
                      " lacks its row; unless a later change removes that row, take a snapshot or set REPLICA IDENTITY FULL"));
    }
    actions_.push_back(row_action::update);
}

// Gives the row with `old_key` the key of the current row. An update keeps its other columns and the rows that refer to it.
void change_planner::plan_move(const outgoing& item, std::string_view old_key) {
    if (old_key.empty()) return;
    assign_old_row(item, old_key);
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
        if (lookup_.has_children(item)) throw sdk::rejected(problem);
        warn_once(problem + ", so a row whose key changes is deleted and inserted");
        return actions_.push_back(row_action::remove_old);
    }
    // If the new key exists, either the change is repeated and the old row has to go, or the target's cascade has applied it and may
    // have moved another row to the old key.
    const bool is_first_delivery = lookup_.excludes_repeats();
    const bool keeps_old_row = is_first_delivery && lookup_.has_cascading_key();
    actions_.push_back(row_action::move);
    if (!keeps_old_row) actions_.push_back(row_action::remove_old);
}

void change_planner::plan_tombstone(const outgoing& item) {
    if (policy_.deletes == delete_policy::apply && !table_->key.empty()) return plan_removal(item);
    if (policy_.deletes == delete_policy::ignore || config_.format == changes::format::debezium) return;
    throw sdk::rejected("the message is a tombstone; to delete its row, set `key` and on_delete: delete, or else on_delete: ignore");
}

// The delete of a key change becomes an update, unless later changes of the new key can overtake it, or the route may send the other
// half elsewhere. Tables with foreign keys need all their changes in order anyway.
void change_planner::plan_removal(const outgoing& item) {
    const changes::row_values& decoded = decode(item);
    const bool expects_other_half = item.is_direct() && table_->prefers_own_key;
    if (!decoded.new_key.empty() && (expects_other_half || lookup_.has_children(item))) {
        const field_span new_key = typed_.apply(fields_.read_object(decoded.new_key), item.row_type.get(), table_.get());
        rows_.assign_identity(new_key, row_);
        if (std::ranges::all_of(table_->key, [&](std::size_t index) { return row_.has_value(index); })) return plan_move(item, decoded.row);
    }
    rows_.assign_identity(fields_of(item, decoded), row_);
    rows_.require_key(row_);
    actions_.push_back(row_action::remove);
}

void change_planner::plan_without_key(const outgoing& item) {
    const bool is_removal = item.change.action == changes::operation::remove;
    const changes::row_values& decoded = is_removal ? decode(item) : assign_row(item);
    if (!decoded.key.empty()) throw sdk::rejected("the table ", table_->sql_name, " has no primary key; give it that of its source");
    if (item.change.action == changes::operation::insert) {
        if (config_.mirror && !item.metadata("cdc.snapshot_restart").empty()) actions_.push_back(row_action::remove_all);
        return actions_.push_back(row_action::insert);
    }
    const std::string_view old_row = is_removal ? decoded.row : old_row_of(item, decoded);
    if (old_row.empty()) throw sdk::rejected("the table ", table_->sql_name, " has no primary key, and the update lacks the old row");
    assign_old_row(item, old_row, is_removal ? decoded.json_nulls : decoded.old_json_nulls);
    rows_.require_key(old_row_);
    if (!is_removal && adds_cells(*table_, row_, old_row_) && !has_columns_for(*table_, json_fields().read_object(old_row))) {
        const std::string problem =
            sdk::join("an update can change the wrong row of ", table_->sql_name,
                      ", which has no primary key and cannot compare a renamed field of the old row; keep the source's names, or "
                      "give both tables a primary key");
        if (config_.mirror && lookup_.has_stored_row(row_action::find_second_equal)) throw sdk::rejected(problem);
        warn_once(problem);
    }
    if (lookup_.has_stored_row(row_action::find_equal))
        return actions_.push_back(is_removal ? row_action::remove_equal : row_action::update_equal);
    host_.count("changes_without_row", 1);
    report_difference(sdk::join(
        "an update or delete is skipped because no row of ", table_->sql_name,
        " equals its old row; unless a cascade or the snapshot covers it, the table differs from its source. Give both a primary key"));
}

void change_planner::plan_truncate(const outgoing& item) {
    if (policy_.truncates == truncate_policy::reject)
        throw sdk::rejected("the source table was truncated; set on_truncate to delete or ignore");
    if (policy_.truncates == truncate_policy::ignore) return;
    if (item.change.is_partition_truncate) {
        const std::string name = lower_case(table_->location.name);
        const std::string partition = lower_case(item.change.table);
        // A template may add a prefix or suffix to the name of the partition.
        const bool mirrors_partition = config_.table.has_tokens() ? name.find(partition) != std::string::npos : name == partition;
        if (!mirrors_partition || table_->location.name == item.change.root_table)
            throw sdk::rejected("a partition of the source table was truncated, and its rows cannot be told from the others");
    }
    notice_source_table(item);
    truncates_.admit_truncate(item.metadata("postgres.lsn"));
    actions_.push_back(row_action::remove_all);
}

// MySQL runs no cascade for a truncate, or in a session without foreign_key_checks.
bool change_planner::bypasses_cascades(const outgoing& item) {
    if (item.change.server != changes::origin::mysql) return false;
    const bool is_unchecked = item.change.action == changes::operation::truncate || item.metadata("mysql.foreign_key_checks") == "false";
    if (!is_unchecked || language_.text.foreign_key_bypass_grant.empty()) return is_unchecked;
    return item.change.action != changes::operation::insert && lookup_.has_children(item);  // PostgreSQL needs a privilege for it
}

// A route that merges shards gives them one name in the metadata, which takes precedence over the name in a Debezium event.
void change_planner::notice_source_table(const outgoing& item) {
    const std::string_view given_name = config_.mirror ? "" : item.metadata("cdc.table");
    const std::string_view schema = given_name.empty() ? item.source_schema() : item.metadata("cdc.schema");
    const std::string_view table = given_name.empty() ? item.source_table() : given_name;
    if (table.empty()) return;
    if (source_.name.empty()) source_ = {std::string(schema), std::string(table)};
    if (table == source_.name && schema == source_.schema) return;
    throw sdk::rejected("changes of both ", source_.schema, '.', source_.name, " and ", schema, '.', table,
                        " would overwrite or delete each other's rows in the table ", table_->sql_name,
                        "; capture one table, or use a template in `table` that tells them apart",
                        config_.mirror ? ", and that names no captured table"
                                       : ". To merge shards with distinct keys, give them the same metadata cdc.schema and cdc.table");
}

void change_planner::report_difference(std::string_view reason) {
    if (!lookup_.note_difference(reason)) warn_once(reason);
}

void change_planner::warn_once(std::string_view text) {
    if (warnings_.contains(text)) return;
    warnings_.emplace(text);
    host_.warn(text);
}

}  // namespace mqb::sqlx
