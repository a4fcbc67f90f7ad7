#include "table_shape.hpp"

#include <sstream>

namespace mqb::sqlx {

namespace {

struct column_shape {
    explicit column_shape(const std::string& text) {
        std::istringstream fields(text);
        fields >> version >> type_oid >> is_in_key >> fills_old_rows;
        fields.ignore();
        std::getline(fields, name, '\0');
    }

    std::string version, name;
    std::uint32_t type_oid = 0;
    bool is_in_key = false, fills_old_rows = false;
};

// TRUNCATE and VACUUM FULL also replace a file, so a rewrite counts only for a column whose catalog row has changed too.
class shape_comparison {
public:
    shape_comparison(const table_shape& before, table_shape& after) : before_(before), after_(after), is_rewritten_(has_changed("file ")) {}

    std::vector<schema_change> run() {
        if (has_changed("table")) return {{effect::stale_keys, "it was replaced by another table of the same name", cause::replaced_table}};
        if (before_.size() == 1) return {{effect::stale_keys, "it had another name or was not captured for a while", cause::lost_changes}};
        if (has_changed("label ")) changes_.push_back({effect::stale_values, "a value of an enum was renamed"});
        if (has_changed("key")) changes_.push_back({effect::none, "it has another key", cause::replaced_table});
        for (const auto& [key, text] : before_) {
            if (key.starts_with("dropped ")) after_.emplace(key, text);
            if (key.starts_with("column ")) compare_column(key, column_shape(text));
            if (key.starts_with("file ")) compare_file(key, text);
            if (key.starts_with("unsent ") && !after_.contains(key)) changes_.push_back({effect::none, "its published columns differ"});
        }
        if (has_missed_column()) after_.emplace("dropped ", "");
        for (const auto& [key, text] : after_) {
            if (before_.contains(key)) continue;
            if (key.starts_with("column ")) check_added(column_shape(text));
        }
        const bool is_explained = std::ranges::any_of(changes_, [](const schema_change& change) { return change.result != effect::none; });
        if (is_rewritten_) changes_.push_back({is_explained ? effect::none : effect::unknown, "its file was replaced"});
        return changes_;
    }

private:
    using effect = schema_change::effect;
    using cause = mirror::pass_cause;

    bool has_changed(std::string_view prefix) const {
        return std::ranges::any_of(before_, [&](const auto& entry) {
            const auto found = after_.find(entry.first);
            return entry.first.starts_with(prefix) && found != after_.end() && found->second != entry.second;
        });
    }

    bool has_missed_column() const {
        return std::ranges::any_of(after_, [&](const auto& entry) {
            const std::string& key = entry.first;
            return key.starts_with("unused ") && !before_.contains(key) && !before_.contains("column" + key.substr(key.find(' ')));
        });
    }

    void add(effect result, const column_shape& column, std::string_view event) {
        changes_.push_back({result, sdk::join("the column ", broker::quoted(column.name), " was ", event)});
        if (result == effect::stale_keys) changes_.back().cause = cause::replaced_table;
    }

    // A mirror may still have the values of a former column with this name.
    void allow_edit(const column_shape& column) {
        if (!is_rewritten_ && !after_.contains("dropped " + column.name) && !has_missed_column()) changes_.back().cause.reset();
    }

    void compare_file(const std::string& key, const std::string& file) {
        const auto found = after_.find(key);
        if (found == after_.end())
            changes_.push_back({effect::leftover, "a partition was removed", cause::removed_partition});
        else if (found->second != file && key != sdk::join("file ", oid_of(after_)))
            changes_.push_back({effect::none, "a partition was truncated or rewritten", cause::removed_partition});
    }

    void compare_column(const std::string& key, const column_shape& former) {
        const auto found = after_.find(key);
        if (found == after_.end()) {
            after_.emplace("dropped " + former.name, "");
            add(former.is_in_key ? effect::stale_keys : effect::leftover, former, "dropped");
            if (!former.is_in_key) changes_.back().cause.reset();
            return;
        }
        const column_shape present(found->second);
        const effect staleness = former.is_in_key ? effect::stale_keys : effect::stale_values;
        if (present.name != former.name) {
            after_.emplace("dropped " + former.name, "");
            add(staleness, former, "renamed to " + broker::quoted(present.name));
            allow_edit(present);
        } else if (is_rewritten_ && present.version != former.version) {
            const bool stays_integer = postgres_type(former.type_oid) == type::integer && postgres_type(present.type_oid) == type::integer;
            const bool keeps_keys = stays_integer && former.type_oid != present.type_oid;
            add(keeps_keys ? effect::stale_values : staleness, former, "rewritten");
        }
        const bool has_other_zone = former.type_oid != present.type_oid && postgres_type(present.type_oid) == type::timestamp;
        if (has_other_zone) add(effect::none, former, "given another type");
    }

    void check_added(const column_shape& column) {
        if (column.fills_old_rows || is_rewritten_)
            add(effect::stale_values, column, "added with a default");
        else if (after_.contains("dropped " + column.name))
            add(effect::stale_values, column, "added again");
        else if (after_.contains("dropped "))
            add(effect::stale_values, column, "added, perhaps under the name of a dropped one");
        else
            return;
        allow_edit(column);
    }

    const table_shape& before_;
    table_shape& after_;
    std::vector<schema_change> changes_;
    const bool is_rewritten_;
};

bool is_certainly_empty(connection& database, const std::string& oid) {
    text_rows size;
    try {
        database.transaction([&] {
            database.execute("SET LOCAL lock_timeout = '200ms'");
            statement query = database.sql("SELECT sum(pg_relation_size(relid)) FROM pg_partition_tree(");
            size = database.rows(query << value{type::integer, oid} << "::oid)");
        });
    } catch (const sql_error& error) {
        if (!has_sqlstate(error, "55P03")) throw;
        return false;
    }
    return size.at(0).at(0) == "0";
}

}  // namespace

// The catalog row of the system column -1 dates from the creation of its table. ATTACH PARTITION rewrites the rows of all other
// columns, so none of them is then from the command that created the table or the column's default.
std::map<std::uint32_t, table_shape> read_shapes(connection& database, std::span<const published_table> tables,
                                                 const std::string& publication) {
    const std::string oids = oid_array(tables);
    statement query = database.sql("WITH RECURSIVE roots(root) AS (SELECT oid FROM pg_class WHERE oid = ANY (");
    query << value{type::text, oids}
          << ")), parts(root, part) AS (SELECT root, root FROM roots UNION ALL SELECT root, inhrelid FROM parts "
             "JOIN pg_inherits ON inhparent = part JOIN pg_class c ON c.oid = inhrelid WHERE relispartition), "
             "columns AS (SELECT root, attnum, attname, atttypid, a.xmin AS version FROM roots JOIN pg_attribute a ON attrelid = root "
             "WHERE attnum > 0 AND NOT attisdropped), "
             "types(root, member) AS (SELECT root, atttypid FROM columns UNION SELECT root, greatest(typbasetype, typelem) FROM types "
             "JOIN pg_type ON oid = member) "
             "SELECT root, 'table', root::text FROM roots "
             "UNION ALL SELECT root, 'column ' || attnum, concat_ws(' ', version, atttypid, "
             "(EXISTS (SELECT FROM pg_index WHERE indrelid = root AND indisprimary AND attnum = ANY (indkey[0:indnkeyatts - 1])))::int, "
             "((root, attname) IN (SELECT root, attname FROM parts JOIN pg_attribute ON attrelid = part WHERE atthasmissing))::int, "
             "attname) FROM columns "
             "UNION ALL SELECT root, 'unused ' || attnum, '' FROM roots JOIN pg_attribute ON attrelid = root WHERE attisdropped "
             "UNION ALL SELECT root, 'file ' || part, relfilenode::text FROM parts JOIN pg_class ON oid = part "
             "UNION ALL SELECT root, CASE WHEN a.xmin = i.xmin THEN 'loaded ' ELSE 'attached ' END || part, i.xmin::text FROM parts JOIN "
             "pg_inherits i ON inhrelid = part "
             "JOIN pg_attribute a ON attrelid = part AND attnum = -1 WHERE part <> root AND NOT (a.xmin = i.xmin AND EXISTS ("
             "SELECT FROM pg_attribute u LEFT JOIN pg_attrdef d ON adrelid = part AND adnum = u.attnum WHERE u.attrelid = part "
             "AND u.attnum > 0 AND u.xmin = a.xmin AND (u.cmin = a.cmin OR u.cmin = d.cmin))) "
             "UNION ALL SELECT root, 'key', (SELECT indkey[0:indnkeyatts - 1]::text FROM pg_index WHERE indrelid = root "
             "AND (indisprimary OR indisreplident) ORDER BY indisreplident DESC LIMIT 1) FROM roots "
             "UNION ALL SELECT root, 'label ' || oid, enumlabel::text FROM types JOIN pg_enum ON enumtypid = member "
             "UNION ALL SELECT root, 'unsent ' || attnum, '' FROM roots JOIN pg_attribute ON attrelid = root JOIN pg_publication p ON "
             "pubname = "
          << value{type::text, publication}
          << " LEFT JOIN pg_publication_rel r ON prpubid = p.oid AND prrelid = root WHERE attnum > 0 AND NOT " << is_sent_sql;
    std::map<std::uint32_t, table_shape> shapes;
    database.query(query, [&](columns, values row) {
        const std::uint32_t oid = broker::number_in<std::uint32_t>(row[0].data).value_or(0);
        shapes[oid].emplace(row[1].data, row[2].data);
    });
    return shapes;
}

std::uint32_t oid_of(const table_shape& shape) {
    const auto found = shape.find("table");
    return found == shape.end() ? 0 : broker::number_in<std::uint32_t>(found->second).value_or(0);
}

// Older records lack the transaction of an `attached` entry.
bool has_attached_rows(connection& database, const table_shape& before, const table_shape& after) {
    return std::ranges::any_of(after, [&](const auto& entry) {
        const std::string oid = entry.first.substr(entry.first.find(' ') + 1);
        if (entry.first.starts_with("loaded ")) return !before.contains("file " + oid) && !is_certainly_empty(database, oid);
        if (!entry.first.starts_with("attached ")) return false;
        const auto known = before.find(entry.first);
        return known == before.end() || (!known->second.empty() && known->second != entry.second);
    });
}

column_layout layout_of(const table_shape& shape, const table_shape& present) {
    column_layout layout;
    for (const auto& [key, text] : shape) {
        const std::string number = key.substr(key.find(' ') + 1);
        if (!key.starts_with("column ") || present.contains("unsent " + number)) continue;
        layout.push_back({broker::number_in<std::uint64_t>(number).value_or(0), column_shape(text).name});
    }
    std::ranges::sort(layout, {}, &numbered_column::number);
    return layout;
}

const numbered_column* find_name(const column_layout& layout, std::string_view name) {
    const auto found = std::ranges::find(layout, name, &numbered_column::name);
    return found == layout.end() ? nullptr : &*found;
}

std::vector<schema_change> compare_shapes(const table_shape& before, table_shape& after) { return shape_comparison(before, after).run(); }

}  // namespace mqb::sqlx
