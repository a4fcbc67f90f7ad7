#include "schema_follower.hpp"

#include "cascades.hpp"
#include "column_edits.hpp"
#include "sql/capacity.hpp"
#include "table_builder.hpp"

namespace mqb::sqlx::schema {

namespace {

std::string_view marker_entry(sdk::message_view message, std::string_view key) {
    const auto entry = message.metadata().get(key);
    return entry ? entry->value() : "";
}

// After other passes, a type or a key that differs from the source's is the operator's choice.
bool may_follow_migration(const mirror::marker& content) {
    using enum mirror::pass_cause;
    return std::ranges::any_of(content.causes, [](auto cause) {
        return cause == changed_rows || cause == replaced_table || cause == lost_changes || cause == missed_changes;
    });
}

// Whether the cast can round a value or drop a part of it, as from a timestamp to a date.
bool can_lose_values(const sql_type& current, const sql_type& wanted) {
    if (current.is_array || wanted.is_array || current.group == wanted.group || current.group == family::boolean) return false;
    if (wanted.group == family::timestamp) return current.group != family::date;
    return wanted.is_number() || wanted.group == family::boolean || wanted.group == family::date || wanted.group == family::time;
}

// One marker and its table. Except for open(), the functions need the table to exist.
class followed_table {
public:
    followed_table(const schema_follower& owner, const std::string& name, sdk::message_view message, const mirror::marker& content)
        : host_(owner.host), database_(owner.database), name_(name), message_(message), content_(content),
          model_(owner.settings, database_, marker_entry(message, "cdc.columns"), !marker_entry(message, "mqb.reshaped").empty()) {
        change_.schema = marker_entry(message, "cdc.schema");
        change_.table = marker_entry(message, "cdc.table");
        change_.action = changes::operation::none;
        change_.server = model_.source.server;
    }

    // Creates the table if it is missing. False: only a row can do that.
    bool open() {
        std::optional<table_description> found = database_.describe(name_);
        if (!found && (!model_.predicts_rows || !model_.policy.creates_tables)) return false;
        migration_.emplace(host_, database_, found ? std::move(*found) : create());
        return true;
    }
    void require() { migration_.emplace(host_, database_, database_.require_table(name_)); }
    const table_description& table() const { return migration_->table(); }

    void apply_edits() { pass_reason_ = apply_column_edits(host_, model_, *migration_, content_.edits); }

    void follow_definition() {
        add_columns();
        add_labels();
        if (has_other_key() && model_.policy.widens_columns) {
            const bool is_harmless = table().primary_key.empty() || migration_->is_empty();
            if (is_harmless) refusal_of([&] { set_key(); });
        }
        has_other_key_ = has_other_key();
        allow_nulls();
        add_cascades();
    }

    follow_result result() {
        if (!pass_reason_.empty() && migration_->is_empty()) pass_reason_.clear();
        if (has_other_key_) pass_reason_ = sdk::join("the source now identifies its rows by (", joined(model_.source.key), ')');
        return {table(), pass_reason_, has_other_key_};
    }

    // A column whose old values cannot be cast exactly becomes text, which holds both them and the new ones until the guards have decided.
    void prepare_types() {
        for (const std::string& field : migrated_fields()) {
            const sql_type wanted = model_.column_for(field).declared;
            if (!model_.has_other_kind(column_of(field), field)) {
                widen_integer(field, wanted);
                continue;
            }
            const auto conversion = [&] { migration_->convert(column_of(field), wanted); };
            const bool must_wait = is_lossy(field, wanted) && !migration_->is_empty();
            if (!must_wait && !refusal_of(conversion)) continue;
            const sql_type text = indexable(text_type(database_.language), column_of(field));
            if (type_of_column(database_.language, column_of(field)) == text) continue;
            if (!refusal_of([&] { migration_->convert(column_of(field), text); }) && !must_wait) refusal_of(conversion);
        }
    }

    void finish_types(bool keeps_rows) {
        for (const std::string& field : migrated_fields()) {
            if (!model_.has_other_kind(column_of(field), field)) continue;
            const sql_type wanted = model_.column_for(field).declared;
            const std::optional<std::string> refusal = refusal_of([&] {
                const bool is_encoded = wanted.group == family::json || wanted.group == family::binary || wanted.group == family::bits;
                if (is_encoded) throw sdk::rejected("a cast could change its values");
                if (keeps_rows && is_lossy(field, wanted)) throw sdk::rejected("a cast could change the rows that only the target has");
                migration_->convert(column_of(field), wanted);
            });
            if (refusal)
                host_.warning("the column ", broker::quoted(field), " of ", table().sql_name, " stays ", column_of(field).declared_type,
                              "; alter it to ", wanted.sql(), ": ", *refusal);
        }
    }

    void prepare_key() {
        if (!has_other_key()) return;
        if (!model_.policy.widens_columns)
            throw sdk::rejected("the source now identifies its rows by (", joined(model_.source.key), "); give ", table().sql_name,
                                " that primary key, or set create: true without table_changes");
        const std::vector<std::string> former_key = table().primary_key;
        const std::optional<std::string> refusal = refusal_of([&] { set_key(); });
        if (refusal && violates_key()) {
            if (!former_key.empty()) migration_->replace_key({});
        } else if (refusal && (model_.source.key.empty() || model_.has_other_key(table(), false))) {
            throw sdk::rejected(*refusal);
        }
        for (const std::string& name : former_key)
            if (model_.refuses_null(table(), column_of(name))) migration_->allow_null(column_of(name));
    }

    void finish_key() {
        if (table().primary_key.empty() && has_other_key() && model_.policy.widens_columns) set_key();
    }

private:
    table_description create() const {
        std::vector<json_field> fields;
        for (const column_facts& facts : model_.source.facts)
            if (model_.is_written(facts.name)) fields.push_back({facts.name, {type::text, ""}, "\"\""});
        const std::string exact_name = model_.settings.table.has_tokens() ? table_id::parse(name_).text() : name_;
        table_builder builder(host_, model_.settings, database_, exact_name, [] {});
        return builder.create({message_, change_, fields, {}, nullptr});
    }

    const column& column_of(std::string_view field) const {
        const column* const found = table().find(field);
        if (found == nullptr) throw sdk::rejected("the table ", table().sql_name, " has no column ", broker::quoted(field));
        return *found;
    }

    bool is_lossy(const std::string& field, const sql_type& wanted) const {
        return database_.language.traits.enforces_types && can_lose_values(type_of_column(database_.language, column_of(field)), wanted);
    }

    sql_type indexable(const sql_type& wanted, const column& target) const {
        const bool is_in_key = std::ranges::count(table().primary_key, target.name) != 0;
        return database_.language.indexable_type(wanted, is_in_key ? table().primary_key.size() : 0);
    }

    std::vector<std::string> migrated_fields() const {
        if (!model_.predicts_rows || !model_.policy.widens_columns || !may_follow_migration(content_)) return {};
        std::vector<std::string> fields;
        for (const column_facts& facts : model_.source.facts)
            if (model_.is_written(facts.name) && model_.column_of(table(), facts.name) != nullptr) fields.push_back(facts.name);
        return fields;
    }

    // If this is refused, the first value that needs it reports that.
    void widen_integer(const std::string& field, const sql_type& wanted) {
        const column& target = column_of(field);
        const std::optional<sql_type> wider = widened(type_of_column(database_.language, target), wanted);
        if (wider && wider->group == family::integer) refusal_of([&] { migration_->widen(target, *wider, database_.language); });
    }

    // Whatever the steps do, the rows must keep the key by which they are written.
    void add_columns() {
        for (const column_facts& facts : model_.source.facts) {
            const bool is_in_key = model_.uses_source_key() && std::ranges::count(model_.source.key, facts.name) != 0;
            if (!model_.predicts_rows && !(is_in_key && content_.purpose == mirror::pass_purpose::repair)) continue;
            if (!model_.is_written(facts.name) || model_.column_of(table(), facts.name) != nullptr) continue;
            if (!model_.may_add(table(), facts.name)) continue;
            migration_->add_column(model_.column_for(facts.name));
            pass_reason_ = sdk::join("the existing rows lack the values of the column ", broker::quoted(facts.name));
        }
    }

    void add_labels() {
        if (!model_.policy.widens_columns) return;
        for (const column_facts& facts : model_.source.facts) {
            const column* const target = facts.labels.empty() ? nullptr : model_.column_of(table(), facts.name);
            if (target != nullptr && migration_->add_labels(*target, facts.labels))
                pass_reason_ = sdk::join("a label of the column ", broker::quoted(facts.name), " may have been renamed");
        }
    }

    // A column that is only stricter than its source stays so until a pass, which follows if it refuses a row.
    void allow_nulls() {
        if (!model_.predicts_rows || !model_.policy.widens_columns) return;
        const table_description before = table();
        for (const column& target : before.columns) {
            const bool is_due = content_.purpose == mirror::pass_purpose::repair || model_.facts_of(target) == nullptr;
            if (is_due && model_.refuses_null(before, target)) refusal_of([&] { migration_->allow_null(target); });
        }
    }

    void add_cascades() {
        if (!model_.predicts_rows || !model_.settings.create || change_.server != changes::origin::mysql) return;
        const cascades keys{host_, model_.settings, database_, model_.source, change_};
        if (keys.follow(table())) migration_->refresh();
    }

    bool has_other_key() const {
        return model_.has_other_key(table(), std::ranges::count(content_.causes, mirror::pass_cause::replaced_table) != 0);
    }

    bool violates_key() const {
        if (model_.source.key.empty()) return false;
        std::vector<std::string> names;
        names.reserve(model_.source.key.size());
        for (const std::string& field : model_.source.key) names.push_back(database_.language.quote(column_of(field).name));
        statement query = database_.sql("SELECT 1 FROM ");
        query << table().sql_name << " GROUP BY " << joined(names) << " HAVING count(*) > 1 OR " << joined(names, " IS NULL OR ");
        return !database_.rows(query << " IS NULL LIMIT 1").empty();
    }

    void set_key() {
        std::vector<std::string> key;
        for (const std::string& field : model_.source.key) {
            const sql_type current = type_of_column(database_.language, column_of(field));
            const sql_type indexed = database_.language.indexable_type(current, model_.source.key.size());
            if (indexed != current) migration_->widen(column_of(field), indexed, database_.language);
            key.push_back(column_of(field).name);
        }
        migration_->replace_key(key);
    }

    sdk::host_ref host_;
    connection& database_;
    const std::string& name_;
    sdk::message_view message_;
    const mirror::marker& content_;
    table_model model_;
    changes::change change_;
    std::optional<table_migration> migration_;
    std::string pass_reason_;
    bool has_other_key_ = false;
};

}  // namespace

// The definition that comes with edits can be that of a later time.
follow_result schema_follower::define(const std::string& name, sdk::message_view message, const mirror::marker& content) const {
    followed_table followed(*this, name, message, content);
    if (!followed.open()) return {};
    if (content.edits.empty())
        followed.follow_definition();
    else
        followed.apply_edits();
    return followed.result();
}

follow_result schema_follower::begin(const std::string& name, sdk::message_view message, const mirror::marker& content) const {
    followed_table followed(*this, name, message, content);
    if (!followed.open()) return {};
    followed.apply_edits();
    followed.prepare_types();
    followed.follow_definition();
    follow_result result = followed.result();
    if (content.purpose == mirror::pass_purpose::repair || !result.has_other_key) result.pass_reason.clear();
    return result;
}

table_description schema_follower::prepare_repair(const std::string& name, sdk::message_view message, const mirror::marker& content) const {
    followed_table followed(*this, name, message, content);
    followed.require();
    followed.prepare_key();
    return followed.table();
}

void schema_follower::end(const std::string& name, sdk::message_view message, const mirror::marker& content, bool keeps_rows) const {
    followed_table followed(*this, name, message, content);
    if (!followed.open()) return;
    followed.finish_types(keeps_rows);
    followed.finish_key();
}

bool schema_follower::drop(const std::string& name) const {
    std::optional<table_description> found = database.describe(name);
    if (!found) return true;
    table_migration migration(host, database, std::move(*found));
    migration.drop_own_foreign_keys();  // the changes of its parents would still cascade to it
    if (!settings.drop_tables) return false;
    const std::optional<std::string> refusal = refusal_of([&] { migration.drop_table(); });
    if (refusal) host.warning("drop_tables: the table ", migration.table().sql_name, " stays, so drop it yourself: ", *refusal);
    return !refusal;
}

}  // namespace mqb::sqlx::schema
