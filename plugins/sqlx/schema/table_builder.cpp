#include "table_builder.hpp"

#include "cascades.hpp"
#include "sql/capacity.hpp"
#include "sql/type_mapping.hpp"
#include "table_model.hpp"

#include <set>

namespace mqb::sqlx::schema {

namespace {

// Matches names as table_description::find does.
std::string_view required_field_name(std::span<const json_field> fields, std::string_view name, std::string_view role) {
    auto found = std::ranges::find(fields, name, &json_field::name);
    if (found == fields.end())
        found = std::ranges::find(fields, lower_case(name), [](const json_field& field) { return lower_case(field.name); });
    if (found == fields.end() || found->parsed.is_null())
        throw sdk::rejected("the message has no value for the ", role, " column ", broker::quoted(name));
    return found->name;
}

bool has_explicit_key(const config& settings) { return settings.key && settings.key_columns() != std::vector<std::string>{"auto"}; }

// 0 if the column is not part of the key.
std::size_t size_of_key_with(std::span<const std::string> key, std::string_view name) {
    return std::ranges::count(key, name) != 0 ? key.size() : 0;
}

// An existing column takes precedence over a message's type, so it neither becomes text nor loses its exactness.
std::optional<sql_type> widened_within_kind(const sql_type& current, const sql_type& wanted) {
    std::optional<sql_type> wider = widened(current, wanted);
    if (!wider || wider->group == current.group) return wider;
    if (wider->group == family::text || wider->group == family::real) return {};
    return wider;
}

// Leaves the fields that a step has added or renamed. Debezium's types say less about the others than their declarations do.
types::field without_columns_of(const source_table& source, types::field row) {
    std::erase_if(row.children, [&](const types::field& member) { return source.find(member.name) != nullptr; });
    return row;
}

// A null for each member of the type that the payload omits, as Protobuf does with a field that is not set.
std::vector<json_field> omitted_fields(const sample& row, const config& settings, const dialect& language) {
    std::vector<json_field> omitted;
    if (!row.row_type || row.row_type->type.kind != types::type_kind::object) return omitted;
    std::set<std::string> names;
    for (const json_field& field : row.fields) names.insert(lower_case(field.name));
    if (settings.extra_column) names.insert(lower_case(*settings.extra_column));
    for (const types::field& member : row.row_type->children) {
        const bool is_selected = settings.fields.empty() || std::ranges::count(settings.fields, member.name) != 0;
        if (!is_selected || names.size() >= settings.max_columns || !language.name_problem(member.name).empty()) continue;
        if (names.insert(lower_case(member.name)).second) omitted.push_back({member.name, {}, "null", &member});
    }
    return omitted;
}

// The types of one table's rows differ in `not null` where a row has a JSON null.
bool needs_same_columns(const types::field& left, const types::field& right) {
    return left.name == right.name && left.type == right.type && std::ranges::equal(left.children, right.children, needs_same_columns);
}

}  // namespace

table_builder::table_builder(sdk::host_ref host, const config& settings, connection& database, std::string table_name,
                             std::function<void()> drain)
    : host_(host), config_(settings), database_(database), name_(std::move(table_name)), drain_(std::move(drain)), editor_(host, database) {
    check_table_id(database.language, table_id::parse(name_));
}

table_description table_builder::create(const sample& row) {
    read_declarations(row);
    std::vector<std::string> key = choose_key(row);
    if (config_.version_column) required_field_name(row.fields, *config_.version_column, "version");
    table_description outline;
    if (config_.extra_column) outline.columns.push_back({*config_.extra_column});
    plan steps;
    for (const json_field& field : row.fields)
        if (outline.find(field.name) == nullptr) plan_addition(outline, field, steps);
    if (steps.is_empty()) throw sdk::rejected("cannot create the table ", name_, " from a message without values");
    std::vector<json_field> omitted;
    if (row.change.action == changes::operation::record) omitted = omitted_fields(row, config_, database_.language);
    for (const json_field& field : omitted) plan_addition(outline, field, steps);

    drain_();
    std::vector<new_column> definitions;
    definitions.reserve(steps.additions.size() + 1);
    for (const json_field* field : steps.additions) definitions.push_back(define_column(*field, key, row));
    if (config_.extra_column) definitions.push_back({*config_.extra_column, inferred_type({type::json, "{}"}, database_.language)});
    std::vector<foreign_key> references;
    if (config_.mirror) references = cascades{host_, config_, database_, source_, row.change}.wanted_by(table_id::parse(name_));
    // SQLite cannot add them later, whereas the servers need the parents first.
    if (database_.language.traits.alters_constraints) references.clear();
    if (config_.lowercase_columns) std::ranges::transform(key, key.begin(), lower_case);
    table_description table = editor_.create(name_, definitions, key, references);
    are_cascades_checked_ = definition_.empty();
    return add_cascades(table, row) ? database_.require_table(name_) : std::move(table);
}

bool table_builder::extend(const table_description& table, const sample& row) {
    read_declarations(row);
    const bool needs_key = !ignores_keys_ && awaits_primary_key(table, row);
    if (!needs_key && plan_for(table, row.fields).is_empty()) return add_cascades(table, row);
    drain_();
    table_description altered = alter(row);
    if (needs_key) {
        editor_.add_primary_key(altered, choose_key(row));
        altered = database_.require_table(name_);
    }
    add_cascades(altered, row);
    return true;
}

void table_builder::follow_foreign_keys(const table_description& table, const sample& notice) {
    read_declarations(notice);
    are_cascades_checked_ = definition_.empty();
    add_cascades(table, notice);
    are_cascades_checked_ = definition_.empty();  // the next row may add a column of a key
}

// Such a table was created for the foreign key of another, or before its source had a key.
bool table_builder::awaits_primary_key(const table_description& table, const sample& row) {
    if (!table.primary_key.empty() || source_.key.empty() || !config_.mirror || has_explicit_key(config_)) return false;
    if (!database_.language.traits.alters_constraints) return false;
    if (table.unique_keys.empty()) return true;
    if (row.change.server != changes::origin::mysql) return false;
    drain_();
    return database_.rows(database_.sql("SELECT 1 FROM ") << table.sql_name << " LIMIT 1").empty();
}

void table_builder::read_declarations(const sample& row) {
    has_decimals_in_strings_ = row.change.server == changes::origin::mongodb;
    const auto entry = row.message.metadata().get("cdc.columns");
    const std::string_view definition = entry ? entry->value() : "";
    const bool is_same_table = definition == definition_ && std::ranges::equal(row.change.columns, connect_columns_);
    static const types::field undeclared;
    const types::field& event_type = row.change.row_types != nullptr ? *row.change.row_types : undeclared;
    if (row.row_type != row_type_ && row.row_type && row_type_ && needs_same_columns(*row.row_type, *row_type_)) row_type_ = row.row_type;
    if (is_same_table && row.row_type == row_type_ && event_type == event_type_) return;
    source_ = definition.empty() ? source_table::from_connect_schema(row.change.columns) : source_table::parse(definition);
    if (row.row_type) source_.apply_types(*row.row_type, database_.language);
    source_.apply_types(without_columns_of(source_, event_type), database_.language);
    event_type_ = event_type;
    row_type_ = row.row_type;
    definition_ = definition;
    connect_columns_.assign(row.change.columns.begin(), row.change.columns.end());
    compared_version_.reset();
    if (!is_same_table) are_cascades_checked_ = definition.empty();
}

// The key of a plain record need not be unique, so it counts only if the route asks for it.
std::vector<std::string> table_builder::choose_key(const sample& row) const {
    if (config_.key_from == key_source::none) return {};
    std::vector<std::string> key = has_explicit_key(config_) ? config_.key_columns() : source_.key;
    const bool is_record = row.change.action == changes::operation::record;
    if (key.empty() && definition_.empty() && !row.key.empty() && (!is_record || config_.key || config_.mirror)) {
        json_fields reader;
        for (const json_field& field : reader.read_object(row.key)) key.emplace_back(field.name);
    }
    if (key.empty() && is_record && config_.key)
        throw sdk::rejected("cannot create the table ", name_, ": the message does not name its key columns; list them in `key`");
    for (std::string& name : key) name = required_field_name(row.fields, name, "key");
    return key;
}

void table_builder::check_key(const table_description& table) const {
    if (has_explicit_key(config_) || table.primary_key.empty()) return;
    const auto includes_source_key = [&](const std::vector<std::string>& unique) {
        return std::ranges::all_of(source_.key,
                                   [&](const std::string& name) { return std::ranges::count(unique, lower_case(name), lower_case) != 0; });
    };
    if (std::ranges::any_of(table.unique_keys, includes_source_key)) return;
    throw sdk::rejected("the source identifies rows by (", joined(source_.key), "), and the table ", table.sql_name, " by (",
                        joined(table.primary_key), "), which could merge rows; change its primary key, or set `key`");
}

// JSON has the same strings for text, base64 and JSON strings, so the value cannot show this mismatch.
void table_builder::check_encoding(const std::string& name, const sql_type& current, const sql_type& declared) const {
    const auto is_text_and = [&](family other) {
        return (current.group == family::text && declared.group == other) || (current.group == other && declared.group == family::text);
    };
    if (declared.is_array || (!is_text_and(family::binary) && !is_text_and(family::json))) return;
    const std::string problem = sdk::join("the column ", broker::quoted(name), " of ", name_, " is ", current.name, ", but ", declared.name,
                                          " in the source, which changes strings; alter the column");
    if (config_.mirror && is_text_and(family::binary)) throw sdk::rejected(problem);
    host_.warn(problem);
}

// Finds the differences that the server would hide by converting each value.
void table_builder::compare_kind(const column& target, column_state& state) const {
    const sql_type& current = state.current;
    const sql_type& declared = state.source->base;
    if (current.group == declared.group) {
        const bool is_variable = declared.name.starts_with("var") || declared.name.ends_with("text") || declared.name.ends_with("blob");
        state.changes_padding = is_variable && (current.name == "char" || current.name == "binary");
        if (state.changes_padding && !state.wider) state.wider.emplace(current).name = "var" + current.name;
        return;
    }
    const bool keeps_values = state.wider || current.group == family::text || (current.is_number() && declared.is_number());
    if (keeps_values || current.language != declared.language) return;
    host_.warn(sdk::join("the column ", broker::quoted(target.name), " of ", name_, " is ", current.name, ", but ", declared.name,
                         " in the source, so the server converts its values; alter the column"));
}

void table_builder::compare_collation(const table_description& table, const column& target, column_state& state) const {
    const std::string& current = target.collation;
    const std::string& declared = state.source->collation;
    if (*state.source->base.language != database_.language || current.empty() || declared.empty() || current == declared) return;
    const std::optional<collation_loss> loss = database_.language.compare_collations(current, declared);
    if (!loss) return;
    const bool is_in_key = std::ranges::any_of(table.unique_keys, [&](const auto& key) { return size_of_key_with(key, target.name) != 0; });
    state.needs_source_collation = config_.mirror && ((is_in_key && loss->merges_case) || loss->lacks_characters);
}

void table_builder::compare_types(const table_description& table) {
    if (compared_version_ == table.version && states_.size() == table.columns.size()) return;
    compared_version_.reset();
    if (!ignores_keys_) check_key(table);
    states_.clear();
    for (const column& described : table.columns) states_.push_back({type_of_column(database_.language, described)});
    for (const auto& [name, source] : source_.columns) {
        const column* const target = table.find(name);
        if (target == nullptr || (target->name != name && source_.find(target->name) != nullptr)) continue;
        column_state& state = states_[static_cast<std::size_t>(target - table.columns.data())];
        state.source = &source;
        const std::size_t key_size = size_of_key_with(table.primary_key, target->name);
        if (source.is_logical) {
            state.wider = widened_within_kind(state.current, database_.language.indexable_type(source.base, key_size));
            continue;
        }
        check_encoding(name, state.current, source.base);
        state.wider = widened(state.current, database_.language.indexable_type(translated_type(source.base, database_.language), key_size));
        if (config_.mirror && !definition_.empty() && database_.language.traits.enforces_types) compare_kind(*target, state);
        compare_collation(table, *target, state);
    }
    compared_version_ = table.version;
}

table_builder::plan table_builder::plan_for(const table_description& table, std::span<const json_field> fields) {
    compare_types(table);
    claims_.assign(table.columns.size(), nullptr);
    plan steps;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        const json_field* field = &fields[i];
        const bool is_in_order = i < table.columns.size() && table.columns[i].name == field->name;
        const column* const target = is_in_order ? &table.columns[i] : table.find(field->name);
        if (target != nullptr) {
            // Of two fields that differ in case, the one with the column's spelling gets it.
            const json_field*& claim = claims_[static_cast<std::size_t>(target - table.columns.data())];
            if (claim == nullptr || field->name == target->name || field->name == claim->name) std::swap(claim, field);
            if (field == nullptr || field->name == claim->name) continue;
        }
        if (policy_.adds_columns) plan_addition(table, *field, steps);
    }
    if (!policy_.widens_columns) return steps;
    for (std::size_t i = 0; i < claims_.size(); ++i) {
        if (claims_[i] == nullptr || table.columns[i].is_generated) continue;
        if (auto wider = widening_for(states_[i], claims_[i]->parsed)) steps.widenings.emplace_back(i, std::move(*wider));
    }
    return steps;
}

// Without a declared type, only a number widens a column, and never to text: one bad record must not change what a column means.
std::optional<sql_type> table_builder::widening_for(const column_state& state, value given) const {
    if (given.is_null()) return {};
    if (state.changes_padding || state.needs_source_collation) return state.wider.value_or(state.current);
    // MySQL stores an invalid label as the empty string, which a strict session can only write as a label.
    const bool is_enum = state.source != nullptr && state.source->base.name == "enum" && state.current.name == "enum";
    if (is_enum && state.current.group == family::choice && given.data.empty() && !holds(state.current, given)) {
        sql_type extended = state.current;
        extended.labels.emplace_back();
        return extended;
    }
    if (state.wider) {
        // The double 0.1 seems to fit a float, but would come out as 0.10000000149 once the column is widened.
        const bool is_needed = state.wider->group == family::real || state.current.is_array || !holds(state.current, given);
        if (!is_needed) return {};
        const bool is_logical = state.source != nullptr && state.source->is_logical;
        const bool is_futile = is_logical && state.wider->group != family::real && !state.current.is_array && !holds(*state.wider, given);
        return is_futile ? std::nullopt : state.wider;
    }
    // A Connect schema declares BIGINT UNSIGNED as a signed integer.
    if (state.source != nullptr && !state.source->is_logical && (!definition_.empty() || state.source->base.name != "bigint")) return {};
    if (has_decimals_in_strings_ && given.kind == type::text && is_json_number(given.data)) given.kind = type::number;
    if (given.kind != type::number || !state.current.is_exact_number() || holds(state.current, given)) return {};
    std::optional<sql_type> wider = widened(state.current, inferred_type(given, database_.language));
    return wider && wider->is_number() ? wider : std::nullopt;
}

void table_builder::plan_addition(const table_description& table, const json_field& field, plan& steps) const {
    if (field.parsed.is_null() && source_.find(field.name) == nullptr) return;
    if (std::ranges::count(steps.additions, field.name, &json_field::name) != 0) return;
    const bool is_full = table.columns.size() + steps.additions.size() >= config_.max_columns;
    if (config_.extra_column && (is_full || !database_.language.name_problem(field.name).empty())) return;
    if (is_full)
        throw sdk::rejected("the field ", broker::quoted(field.name), " would give the table ", name_, " more than ", config_.max_columns,
                            " columns; raise max_columns, or set extra_column");
    steps.additions.push_back(&field);
}

sql_type table_builder::new_column_type(const json_field& field, const source_column* source) {
    if (source == nullptr) return inferred_type(field.parsed, database_.language);
    if (!source->is_logical) return type_in_target(config_, database_, *source);
    const std::string declared = field.declared != nullptr ? field.declared->type.name() : "";
    if (declared.ends_with("(ns)") && database_.language.traits.enforces_types)
        host_.warn(sdk::join("the column ", broker::quoted(field.name), " of ", name_, " becomes text, because the server has no ",
                             declared, "; if microseconds suffice, declare that with the step `types`"));
    return source->base;
}

new_column table_builder::define_column(const json_field& field, std::span<const std::string> key, const sample& row) {
    const source_column* const source = source_.find(field.name);
    const bool is_from_sql = row.change.server == changes::origin::postgres || row.change.server == changes::origin::mysql;
    const bool has_declarations = !definition_.empty() || !connect_columns_.empty();
    if (!has_declarations && is_from_sql && (config_.mirror || source == nullptr)) {
        const std::string problem = sdk::join("the changes for the table ", name_, " do not declare their types");
        constexpr std::string_view advice = "; set column_types: true on the capture, or include the Connect schema";
        if (config_.mirror) throw sdk::rejected(problem, ", so the column ", broker::quoted(field.name), " cannot be created", advice);
        host_.warn(sdk::join(problem, ", so new columns store times, decimals and binary data as the payload encodes them", advice));
    }
    std::size_t key_size = size_of_key_with(key, field.name);
    for (const foreign_key& reference : source_.foreign_keys)
        key_size = std::max(key_size, size_of_key_with(reference.columns, field.name));
    sql_type wanted = new_column_type(field, source);
    return {config_.lowercase_columns ? lower_case(field.name) : std::string(field.name),
            database_.language.indexable_type(std::move(wanted), key_size)};
}

void table_builder::apply(const table_description& table, const plan& steps, const sample& row) {
    for (const json_field* field : steps.additions) {
        editor_.add_column(table, define_column(*field, source_.key, row));
        if (const source_column* const source = source_.find(field->name); source != nullptr && source->has_default)
            host_.warn(sdk::join("the new column ", broker::quoted(field->name), " of ", table.sql_name,
                                 " has a default in the source, but is NULL in the existing rows; take a new snapshot to fill it"));
    }
    for (const auto& [index, wider] : steps.widenings) {
        const column& current = table.columns[index];
        const source_column* const source = states_[index].source;
        sql_type wanted = database_.language.indexable_type(wider, size_of_key_with(table.primary_key, current.name));
        if (source != nullptr && states_[index].needs_source_collation)
            wanted.collation =
                database_.language.with_exact_collation(database_, database_.language.resolved_type(database_, *source)).collation;
        compared_version_.reset();
        editor_.widen_column(table, current, wanted, source != nullptr ? *source->base.language : database_.language);
    }
}

// Another writer can add or widen the same columns at the same time, so a refusal counts only if the columns are as they were.
table_description table_builder::alter(const sample& row) {
    for (;;) {
        const table_description table = database_.require_table(name_);
        try {
            apply(table, plan_for(table, row.fields), row);
            return database_.require_table(name_);
        } catch (const sdk::failure& failed) {
            if (failed.answer != sdk::status::rejected || database_.require_table(name_).columns == table.columns) throw;
        }
    }
}

bool table_builder::add_cascades(const table_description& table, const sample& row) {
    if (ignores_keys_ || are_cascades_checked_ || row.change.server != changes::origin::mysql) return false;
    bool has_added = false;
    if (config_.mirror) {
        drain_();
        has_added = cascades{host_, config_, database_, source_, row.change}.follow(table);
    } else if (!source_.foreign_keys.empty()) {
        host_.warn(sdk::join("the source does not log the changes that cascade to ", table.sql_name,
                             "; set mirror: true to give the table the same foreign keys"));
    }
    are_cascades_checked_ = true;
    return has_added;
}

}  // namespace mqb::sqlx::schema
