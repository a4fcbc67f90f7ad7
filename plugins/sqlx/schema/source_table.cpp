#include "source_table.hpp"

#include "dialects/dialects.hpp"
#include "dialects/logical_types.hpp"
#include "sql/json_fields.hpp"

namespace mqb::sqlx::schema {

namespace {

// A missing member is empty.
class definition_object {
public:
    explicit definition_object(std::string_view json) : text_(json), root_(container(document_.try_read(text_), json)) {}

    bool has(std::string_view name) const { return root_[name].exists(); }
    std::string text(std::string_view name) const { return std::string(sql_value_of(root_[name]).data); }

    std::vector<std::string> list(std::string_view name) const {
        const json::node array = root_[name];
        if (array.is_null()) return {};
        std::vector<std::string> elements;
        for (const json::node& element : container(array, array.text)) elements.emplace_back(sql_value_of(element).data);
        return elements;
    }

private:
    static json::node container(const json::node& value, std::string_view json) {
        if (value.is_object() || value.is_array()) return value;
        throw sdk::rejected("the metadata cdc.columns is malformed at ", broker::quoted(json));
    }

    std::string text_;
    json::document document_{json_levels(2)};
    json::node root_;
};

sql_type validated_type(const dialect& language, std::string_view column_name, std::string_view text) {
    std::optional<sql_type> parsed = parse_type(language, text);
    if (!parsed || (parsed->group == family::other && parsed->name.find(' ') < parsed->name.find('"')))
        throw sdk::rejected("the message declares the column ", broker::quoted(column_name), " as ", broker::quoted(text),
                            ", which is not a type");
    return std::move(*parsed);
}

source_column read_source_column(const dialect& language, const definition_object& entry) {
    const std::string name = entry.text("name");
    const std::string base_text = language.traits.has_domains ? entry.text("base_type") : "";
    sql_type declared = validated_type(language, name, entry.text("type"));
    if (auto labels = entry.list("labels"); declared.group == family::choice && !labels.empty()) declared.labels = std::move(labels);
    const sql_type base = base_text.empty() ? declared : validated_type(language, name, base_text);
    return {declared, base, entry.text("collation")};
}

column_facts read_column_facts(const definition_object& entry) {
    column_facts facts{entry.text("name"), entry.list("labels"), entry.text("default")};
    if (entry.has("next_value")) facts.next_value = entry.text("next_value");
    facts.is_nullable = entry.text("nullable") != "false";
    facts.is_generated = entry.text("generated") == "true";
    facts.has_zero_dates = entry.text("zero_dates") == "true";
    return facts;
}

std::vector<column_group> read_column_groups(const definition_object& definition, std::string_view member) {
    std::vector<column_group> groups;
    for (const std::string& text : definition.list(member)) {
        const definition_object entry(text);
        groups.push_back({entry.text("name"), entry.list("columns"), entry.text("unique") == "true"});
    }
    return groups;
}

std::string validated_action(const std::string& action) {
    if (action == "CASCADE" || action == "SET NULL") return action;
    if (action.empty() || action == "RESTRICT" || action == "NO ACTION") return "NO ACTION";
    throw sdk::rejected("the metadata cdc.columns has a foreign key with the unknown action ", broker::quoted(action));
}

foreign_key read_source_foreign_key(const definition_object& entry) {
    foreign_key result;
    result.parent = {entry.text("schema"), entry.text("table")};
    result.on_update = validated_action(entry.text("on_update"));
    result.on_delete = validated_action(entry.text("on_delete"));
    result.columns = entry.list("columns");
    result.parent_columns = entry.list("referenced");
    if (result.columns.empty() || result.columns.size() != result.parent_columns.size())
        throw sdk::rejected("the metadata cdc.columns has a foreign key whose columns do not match those that it refers to");
    return result;
}

}  // namespace

source_table source_table::parse(std::string_view json) {
    constexpr std::size_t max_foreign_keys = 64;  // each needs an index, and MySQL allows no more
    const definition_object definition(json);
    const std::string server = definition.text("dialect");
    if (server != "postgres" && server != "mysql" && server != "mariadb")
        throw sdk::rejected("the metadata cdc.columns has the unknown dialect ", broker::quoted(server));
    source_table table;
    for (const std::string& text : definition.list("columns")) {
        const definition_object entry(text);
        table.columns.emplace(entry.text("name"), read_source_column(server == "postgres" ? postgres_dialect() : mariadb_dialect(), entry));
        table.facts.push_back(read_column_facts(entry));
    }
    table.server = server == "postgres" ? changes::origin::postgres : changes::origin::mysql;
    table.indexes = read_column_groups(definition, "indexes");
    table.references = read_column_groups(definition, "references");
    table.key = definition.list("key");
    for (const std::string& text : definition.list("foreign_keys"))
        table.foreign_keys.push_back(read_source_foreign_key(definition_object(text)));
    if (table.foreign_keys.size() > max_foreign_keys)
        throw sdk::rejected("the metadata cdc.columns has more than ", max_foreign_keys, " foreign keys");
    return table;
}

source_table source_table::from_connect_schema(std::span<const changes::column> fields) {
    source_table table;
    for (const changes::column& field : fields) {
        const sql_type declared = validated_type(postgres_dialect(), field.name, field.type);
        table.columns.emplace(field.name, source_column{declared, declared, {}, !field.default_json.empty()});
    }
    return table;
}

void source_table::apply_types(const types::field& root, const dialect& target) {
    if (root.type.kind != types::type_kind::object) return;
    for (const types::field& member : root.children) {
        types::value_type plain = member.type;
        plain.form = types::encoding::plain;
        const source_column* const original = find(member.name);
        if (original != nullptr && logical_type_of(original->base) == plain) continue;
        columns.erase(member.name);
        if (const std::optional<sql_type> wanted = column_type_for(member, target))
            columns.emplace(member.name, source_column{.declared = *wanted, .base = *wanted, .is_logical = true});
    }
}

const source_column* source_table::find(std::string_view name) const {
    const auto found = columns.find(name);
    return found == columns.end() ? nullptr : &found->second;
}

}  // namespace mqb::sqlx::schema
