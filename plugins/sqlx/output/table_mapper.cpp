#include "table_mapper.hpp"

#include "target_rules.hpp"

namespace mqb::sqlx {

table_mapper::table_mapper(const output_context& output, std::string name)
    : output_(output), config_(output.options), name_(std::move(name)), rows_(output.host, config_, output.database.language),
      truncates_(output.host) {
    connection& database = output_.writer.drain();
    if (!config_.allows("create"))
        adopt(database.require_table(
            name_, config_.table_changes ? "create it, or add create to table_changes" : "create it, or set auto_create_table"));
    else if (!config_.columns)
        adopt(database.create_queue_table(name_));
    else if (std::optional<table_description> description = database.describe(name_))
        adopt(std::move(description.value()));
}

void table_mapper::try_permissions() {
    if (!statements_) return;
    output_.writer.drain().execute(statements_->permission_probe());
    if (config_.mirror) warn_of_missing_privileges(output_.host, output_.database, table_->location);
}

void table_mapper::adopt(table_description description) {
    if (config_.table.has_tokens() && description.location.schema == "pg_catalog")
        throw sdk::rejected("table: ", broker::quoted(name_), " is in a system schema");
    target_table table(std::move(description), config_, prefers_own_key_);
    if (config_.mirror && !table_) warn_of_triggers(output_.host, output_.writer.drain(), table.location);
    table.excludes_heirs = config_.mirror && output_.database.language.can_have_heirs(output_.writer.drain(), table);
    table.prefer_key(identity_);
    table_ = std::make_shared<const target_table>(std::move(table));
    statements_.emplace(table_, output_.database.language, config_.bulk_copy && !config_.mirror);
    rows_.adopt(*table_);
    row_.clear(table_->columns.size());
    has_cascading_key_.reset();
}

// With REPLICA IDENTITY USING INDEX, a change lacks the old primary key.
void table_mapper::adopt_replica_identity(const outgoing& item) {
    if (!config_.mirror || config_.key || has_checked_identity_ || item.change.server != changes::origin::postgres) return;
    if (table_->unique_keys.size() < 2 || item.change.is_snapshot) return;
    const std::string_view key = decode(item).key;
    if (key.empty()) return;
    for (const json_field& field : fields_.read_object(key)) identity_.emplace_back(field.name);
    has_checked_identity_ = true;
    adopt(static_cast<const table_description&>(*table_));
}

// Returns whether the table has changed.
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
    adopt(builder().create({item.message, item.change, fields_of(item, decoded), decoded.key}));
    if (output_.positions != nullptr) output_.positions->forget(table_->location, output_.writer.drain());
    return true;
}

const changes::row_values& table_mapper::decode(const outgoing& item) const {
    changes::target target;
    target.type_of = [this](std::string_view name) -> std::string_view {
        const column* const found = table_->find(name);
        if (found == nullptr) return {};
        return found->base_type.empty() ? found->declared_type : found->base_type;
    };
    if (table_->key.size() == 1) target.key_column = table_->columns[table_->key.front()].name;
    target.server = output_.database.language.traits.origin;
    return item.reader.values(target);
}

field_span table_mapper::fields_of(const outgoing& item, const changes::row_values& decoded) {
    return selection_.apply(item, fields_.read_object(decoded.row), decoded.key);
}

// A field without a column may belong to one that was just added. The transaction would notice that too, but has to reconnect.
const changes::row_values& table_mapper::assign_row(const outgoing& item) {
    const changes::row_values* decoded = &decode(item);
    field_span fields = fields_of(item, *decoded);
    bool has_changed = false;
    if (config_.auto_create_table && builder().extend(*table_, {item.message, item.change, fields, decoded->key})) {
        adopt(output_.writer.drain().require_table(name_));
        has_changed = true;
    } else if (rows_.suggests_new_column(fields)) {
        has_changed = refresh(item);
    }
    if (has_changed) {
        decoded = &decode(item);
        fields = fields_of(item, *decoded);
    }
    rows_.assign_row(fields, decoded->json_nulls, row_);
    return *decoded;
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

bool table_mapper::map(const outgoing& item) {
    if (!table_ && !create_table(item)) return false;
    if (item.change.action == changes::operation::none) {
        builder().follow_foreign_keys(*table_, {item.message, item.change, {}, {}});
        has_cascading_key_.reset();
        return false;
    }
    const bool has_source_key = config_.auto_create_table && !config_.key_from && item.change.action != changes::operation::record;
    if (has_source_key && !std::exchange(prefers_own_key_, true)) adopt(static_cast<const table_description&>(*table_));
    mirror_positions* const positions = output_.positions;
    actions_.clear();
    const bool is_new = positions == nullptr || positions->admit(item, *table_, output_.writer);
    if (is_new) plan_for_current_table(item);
    if (actions_.empty() && positions == nullptr) return false;
    add_planned_rows(item.ticket);
    if (is_new && positions != nullptr) positions->record(item, output_.writer.pending());
    return true;
}

// A message is not rejected on the grounds of an outdated description.
void table_mapper::plan_for_current_table(const outgoing& item) {
    adopt_replica_identity(item);
    const bool is_logged_delete = item.change.server == changes::origin::postgres && item.change.action == changes::operation::remove;
    if (config_.mirror && is_logged_delete && !std::exchange(has_checked_cascades_, true))
        warn_of_delete_cascades(output_.host, output_.writer.drain(), table_->location);
    try {
        plan(item);
    } catch (const sdk::failure& failure) {
        if (failure.answer != sdk::status::rejected || output_.writer.has_failed() || !refresh(item)) throw;
        actions_.clear();
        plan(item);
    }
    if (config_.mirror) output_.writer.ignore_foreign_keys(bypasses_cascades(item));
}

values table_mapper::parameters_of(const row_shape& shape) {
    parameters_.clear();
    std::size_t bytes = 0;
    for (const auto [index, age] : shape.parameters) {
        parameters_.push_back((age == row_age::old ? old_row_ : row_).cells[index]);
        bytes += parameters_.back().data.size();
    }
    const std::size_t max_bytes = output_.database.max_statement_bytes();
    if (bytes > max_bytes) throw sdk::rejected("the row has ", bytes, " bytes, and the server accepts ", max_bytes);
    return parameters_;
}

// A skipped change waits for the commit too, because its first delivery may be in the same batch.
void table_mapper::add_planned_rows(std::uint64_t ticket) {
    static const auto skipped = std::make_shared<const row_shape>(row_shape{row_shape::form::skip, {}});
    bulk& batch = output_.writer.pending();
    if (actions_.empty()) batch.add(ticket, skipped, {});
    for (const row_action action : actions_) {
        std::size_t key_hash = 0;
        if (action == row_action::insert)
            for (const std::size_t index : table_->key)
                key_hash = (key_hash * 31 + std::hash<std::string_view>{}(row_.cells[index].data)) | 1;
        const std::shared_ptr<const row_shape>& shape = statements_.value().shape(action, row_, old_row_);
        batch.add(ticket, shape, parameters_of(*shape), key_hash);
    }
}

}  // namespace mqb::sqlx
