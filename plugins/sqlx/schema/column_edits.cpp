#include "column_edits.hpp"

#include "field_converter.hpp"

namespace mqb::sqlx::schema {

namespace {

// If a name passes from one column to another, the catalog cannot show whether the edits have been applied.
bool shares_name(const mirror::column_edit& edit, std::span<const mirror::column_edit> edits) {
    const auto is_own = [&](std::string_view name) {
        return !name.empty() && (base::equals_ignoring_case(name, edit.column) || base::equals_ignoring_case(name, edit.former_name));
    };
    return std::ranges::any_of(edits,
                               [&](const auto& other) { return &other != &edit && (is_own(other.column) || is_own(other.former_name)); });
}

// add() and rename() throw rejected if the rows may not have the source's values afterwards.
struct column_editor {
    sdk::host_ref host;
    const table_model& model;
    table_migration& migration;
    const table_description& table = migration.table();

    owned_value initial_value(const mirror::column_edit& edit, const column& target) const {
        if (edit.value.empty()) return owned_value(value{});
        json::document reader(json_levels(1));
        const json::node parsed = reader.read(edit.value, "its default");
        field_converter converter(host, model.settings, model.database.language);
        converter.adopt({.sql_name = table.sql_name, .columns = {target}, .unique_keys = {}, .primary_key = {}, .money = table.money});
        converter.set_source(model.source.server);
        std::string scratch;
        return owned_value(converter.convert({edit.column, sql_value_of(parsed), parsed.raw}, 0, scratch, {&edit.column, 1}));
    }

    void require_initial_value(const mirror::column_edit& edit, const column& target, std::string_view limit) const {
        const owned_value expected = initial_value(edit, target);
        const auto [before, after] = model.database.language.exact_comparison(target);
        statement query = model.database.sql("SELECT 1 FROM (SELECT ");
        query << model.database.language.quote(target.name) << " FROM " << table.sql_name << limit << ") existing WHERE NOT (";
        query << before << expected.view() << after << ") LIMIT 1";
        query.has_message_values = true;
        if (!model.database.rows(query).empty()) throw sdk::rejected("the target has other values in it");
    }

    void add(const mirror::column_edit& edit) const {
        if (!model.is_written(edit.column)) return;
        if (const column* const existing = model.column_of(table, edit.column)) return require_initial_value(edit, *existing, "");
        if (model.source.find(edit.column) == nullptr) throw sdk::rejected("the source has changed it again");
        if (!model.may_add(table, edit.column)) {
            if (!model.policy.rejects_unknown_fields && !model.settings.extra_column) return;
            throw sdk::rejected("the output may not add it");
        }
        const new_column added = model.column_for(edit.column);
        const owned_value initial = initial_value(edit, description_of(added));
        migration.add_column(added, initial.view());
        // A server can read a constant in another way than a parameter.
        if (const column* const created = table.find(added.name)) require_initial_value(edit, *created, " LIMIT 1");
    }

    void rename(const mirror::column_edit& edit) const {
        if (!model.is_written(edit.column)) return;
        const std::string name = model.column_name(edit.column);
        const column* const former = table.find(edit.former_name);
        const column* const namesake = table.find(name);
        if (namesake != nullptr && (former == nullptr || former->name == name)) return;
        if (former == nullptr) throw sdk::rejected("the target has neither of its names");
        if (namesake != nullptr && namesake != former) throw sdk::rejected("the target has both of its names");
        if (!model.policy.adds_columns) throw sdk::rejected("the output may not rename it");
        migration.rename_column(*former, name);
    }

    // Null if the rows may still have the field, or the table needs it as its key.
    const column* abandoned(std::string_view name) const {
        const column* const found = table.find(name);
        if (found == nullptr || model.facts_of(*found) != nullptr) return nullptr;
        return std::ranges::count(table.primary_key, found->name) == 0 ? found : nullptr;
    }

    void keep(std::string_view name) const {
        const column* const target = abandoned(name);
        if (target != nullptr && model.policy.widens_columns && model.refuses_null(table, *target)) migration.allow_null(*target);
    }

    void drop(const std::string& name) const {
        if (!model.settings.drop_columns) return keep(name);
        const column* const target = model.column_of(table, name);
        if (target == nullptr || model.facts_of(*target) != nullptr) return;
        const std::optional<std::string> refusal = refusal_of([&] {
            if (!model.predicts_rows) throw sdk::rejected("a step may fill it");
            if (abandoned(name) == nullptr) throw sdk::rejected("it is part of the primary key");
            migration.drop_column(*target);
        });
        if (!refusal) return;
        host.warning("drop_columns: the column ", broker::quoted(name), " of ", table.sql_name, " stays, so drop it yourself: ", *refusal);
        keep(name);
    }
};

}  // namespace

std::string apply_column_edits(sdk::host_ref host, const table_model& model, table_migration& migration,
                               std::span<const mirror::column_edit> edits) {
    using kind = mirror::column_edit::kind;
    const column_editor editor{host, model, migration};
    std::string reason;
    for (const mirror::column_edit& edit : edits) {
        if (edit.action == kind::drop) {
            editor.drop(edit.column);
            continue;
        }
        const bool is_addition = edit.action == kind::add;
        const std::optional<std::string> refusal = refusal_of([&] {
            if (!model.predicts_rows) throw sdk::rejected("the route's steps decide its values");
            if (shares_name(edit, edits)) throw sdk::rejected("a name has passed from one column to another");
            if (is_addition) return editor.add(edit);
            editor.rename(edit);
        });
        if (!refusal) continue;
        reason = sdk::join("the column ", broker::quoted(edit.column), is_addition ? " was added, and " : " was renamed, and ", *refusal);
        if (!is_addition) editor.keep(edit.former_name);
    }
    return reason;
}

}  // namespace mqb::sqlx::schema
