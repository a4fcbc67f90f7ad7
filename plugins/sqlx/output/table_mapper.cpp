#include "table_mapper.hpp"

#include "repair/saved_rows.hpp"
#include "target_rules.hpp"

namespace mqb::sqlx {

changes::event_settings event_settings_of(const config& options) {
    const changes::guess_policy usual = options.mirror ? changes::guess_policy::reject_suspects : changes::guess_policy::warn;
    return {.accepts_flattened = options.flattened, .guesses = options.on_unknown_encoding.value_or(usual)};
}

table_mapper::table_mapper(const output_context& output, std::string name)
    : output_(output), config_(output.options), name_(std::move(name)), planner_(output.host, config_, output.database.language, *this) {
    connection& database = output_.writer.drain();
    if (!config_.policy().creates_tables)
        adopt(database.require_table(
            name_, config_.table_changes ? "create it, or add create to table_changes" : "create it, or set create: true"));
    else if (!config_.columns)
        adopt(database.create_queue_table(name_));
    else if (std::optional<table_description> description = database.describe(name_))
        adopt(std::move(description.value()));
}

void table_mapper::try_permissions() {
    if (!writes_) return;
    output_.writer.drain().execute(writes_->permission_probe());
    if (config_.mirror) warn_of_missing_privileges(output_.host, output_.database, table_->location);
}

void table_mapper::adopt(table_description description) {
    if (config_.table.has_tokens() && description.location.schema == "pg_catalog")
        throw sdk::rejected("table: ", broker::quoted(name_), " is in a system schema");
    target_table table(std::move(description), config_, prefers_own_key_);
    if (config_.mirror && !table_) warn_of_triggers(output_.host, output_.writer.drain(), table.location);
    table.excludes_heirs = config_.mirror && output_.database.language.can_have_heirs(output_.writer.drain(), table);
    table.prefer_key(identity_);
    exact_key_.apply_to(table);
    if (saving_time_ms_ != 0) table.saving = prepare_saving(table);
    table_ = std::make_shared<const target_table>(std::move(table));
    writes_.emplace(table_, output_.database, output_.writer, planner_, config_.bulk_copy && !config_.mirror);
    planner_.adopt(table_);
    has_cascading_key_.reset();
}

std::string table_mapper::prepare_saving(const target_table& table) const try {
    const repair::saved_rows saved(output_.writer.drain(), table, table.key_columns(), saving_time_ms_);
    if (saved.create()) output_.host.warning(mirror::change_saving_text(table.sql_name, saved.report()));
    return saved.insertion();
} catch (const sql_error& error) {
    if (error.answer != sdk::status::bad_config || output_.writer.has_failed()) throw;
    throw sdk::bad_config(mirror::change_saving_failure_text(table.sql_name, error.what()));
}

void table_mapper::save_replaced_rows(std::uint64_t time_ms) {
    const bool is_prepared = time_ms == saving_time_ms_ && table_->saving.empty() == (time_ms == 0);
    saving_time_ms_ = time_ms;
    if (!is_prepared) adopt(static_cast<const table_description&>(*table_));
}

// With REPLICA IDENTITY USING INDEX, a change lacks the old primary key.
void table_mapper::adopt_replica_identity(const outgoing& item) {
    if (!config_.mirror || config_.key || has_checked_identity_ || item.change.server != changes::origin::postgres) return;
    if (table_->unique_keys.size() < 2 || item.change.is_snapshot) return;
    const std::string_view key = planner_.decode(item).key;
    if (key.empty()) return;
    json_fields reader;
    for (const json_field& field : reader.read_object(key)) identity_.emplace_back(field.name);
    has_checked_identity_ = true;
    adopt(static_cast<const table_description&>(*table_));
}

bool table_mapper::refresh(const outgoing& item) {
    if (std::exchange(described_turn_, item.turn) == item.turn) return false;
    std::optional<table_description> current = output_.writer.drain().describe(name_);
    if (!current) throw sdk::disconnected("the table ", table_->sql_name, " was dropped");
    if (current.value() == static_cast<const table_description&>(*table_)) return false;
    adopt(std::move(current.value()));
    return true;
}

schema::table_builder& table_mapper::builder() {
    if (!builder_) builder_.emplace(output_.host, config_, output_.database, name_, [this] { output_.writer.drain(); });
    return builder_.value();
}

// False: the message has no row from which to create it.
bool table_mapper::create_table(const outgoing& item) {
    using enum changes::operation;
    if (std::optional<table_description> description = output_.writer.drain().describe(name_)) {
        adopt(std::move(description.value()));
        return true;
    }
    if (item.change.action != record && item.change.action != insert && item.change.action != update) return false;
    const bool keeps_case = config_.table.has_tokens() && !item.change.table.empty();
    if (keeps_case) name_ = table_id::parse(name_).text();
    const changes::row_values& decoded = item.reader.values();
    adopt(builder().create({item.message, item.change, planner_.fields_of(item, decoded), decoded.key, item.row_type}));
    if (output_.positions != nullptr && output_.positions->forget(table_->location, output_.writer.drain()))
        output_.positions->report_doubt(table_->location.text(), mirror_positions::recreated_table);
    return true;
}

bool table_mapper::extend(const outgoing& item, field_span fields, std::string_view key) {
    if (!config_.create || !builder().extend(*table_, {item.message, item.change, fields, key, item.row_type})) return false;
    reload();
    return true;
}

bool table_mapper::has_stored_row(row_action search) { return writes_.value().finds(search); }

bool table_mapper::note_difference(std::string_view reason) {
    return output_.positions != nullptr && output_.positions->doubt(reason, doubt_kind::row);
}

// Another table can get a foreign key at any time.
bool table_mapper::has_children(const outgoing& item) {
    if (!has_children_ && std::exchange(children_turn_, item.turn) != item.turn)
        has_children_ = !output_.writer.drain().rows(output_.database.language.referrers_query(*table_) << " LIMIT 1").empty();
    return has_children_;
}

bool table_mapper::has_cascading_key() {
    const auto is_in_key = [&](const std::string& name) {
        return std::ranges::any_of(table_->key, [&](std::size_t index) { return table_->columns[index].name == name; });
    };
    const auto changes_key = [&](const foreign_key& reference) {
        return reference.on_update == "CASCADE" && std::ranges::any_of(reference.columns, is_in_key);
    };
    if (!has_cascading_key_.has_value())
        has_cascading_key_ = std::ranges::any_of(output_.writer.drain().foreign_keys(*table_), changes_key);
    return has_cascading_key_.value();
}

bool table_mapper::pass(const outgoing& item) {
    if (output_.positions == nullptr || !output_.positions->pass(item, output_.writer)) return false;
    add_skipped_row(output_.writer.pending(), item.ticket);
    return true;
}

bool table_mapper::prepare(const outgoing& item) {
    if (!table_ && !create_table(item)) return false;
    if (item.change.action == changes::operation::none) {
        builder().follow_foreign_keys(*table_, {item.message, item.change, {}, {}, item.row_type});
        has_cascading_key_.reset();
        return false;
    }
    const bool has_source_key = config_.create && !config_.key_from && item.change.action != changes::operation::record;
    if (has_source_key && !std::exchange(prefers_own_key_, true)) adopt(static_cast<const table_description&>(*table_));
    return true;
}

bool table_mapper::write(const outgoing& item) {
    const action_span actions = plan_for_current_table(item);
    writes_.value().add(item.ticket, actions);
    return !actions.empty();
}

bool table_mapper::map(const outgoing& item) {
    if (!prepare(item)) return pass(item);
    mirror_positions* const positions = output_.positions;
    if (positions == nullptr) return write(item);
    const bool is_new = positions->admit(item, *table_, output_.writer);
    if (!is_new || !write(item)) add_skipped_row(output_.writer.pending(), item.ticket);
    if (is_new) positions->record(item, output_.writer.pending());
    return true;
}

// A message is not rejected on the grounds of an outdated description.
table_mapper::action_span table_mapper::plan_for_current_table(const outgoing& item) {
    adopt_replica_identity(item);
    if (exact_key_.is_outdated(*table_, item)) adopt(static_cast<const table_description&>(*table_));
    const bool is_logged_delete = item.change.server == changes::origin::postgres && item.change.action == changes::operation::remove;
    if (config_.mirror && is_logged_delete && !std::exchange(has_checked_cascades_, true))
        warn_of_delete_cascades(output_.host, output_.writer.drain(), table_->location);
    action_span actions;
    try {
        actions = planner_.plan(item);
    } catch (const sdk::failure& failure) {
        if (failure.answer != sdk::status::rejected || output_.writer.has_failed() || !refresh(item)) throw;
        actions = planner_.plan(item);
    }
    if (config_.mirror) output_.writer.ignore_foreign_keys(planner_.bypasses_cascades(item));
    return actions;
}

}  // namespace mqb::sqlx
