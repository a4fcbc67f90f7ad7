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
        if (has_changed("table")) return {{effect::stale_keys, "it was replaced by another table of the same name"}};
        if (before_.size() == 1) return {{effect::stale_keys, "it had another name or was not captured for a while"}};
        if (has_changed("label ")) changes_.push_back({effect::stale_values, "a value of an enum was renamed"});
        for (const auto& [key, text] : before_) {
            if (key.starts_with("dropped ")) after_.emplace(key, text);
            if (key.starts_with("column ")) compare_column(key, column_shape(text));
            if (key.starts_with("file ") && !after_.contains(key)) changes_.push_back({effect::leftover, "a partition was removed"});
        }
        if (has_missed_column()) after_.emplace("dropped ", "");
        for (const auto& [key, text] : after_) {
            if (before_.contains(key)) continue;
            if (key.starts_with("column ")) check_added(column_shape(text));
            if (key.starts_with("attached ")) changes_.push_back({effect::stale_values, "a partition was attached"});
        }
        if (is_rewritten_ && changes_.empty()) changes_.push_back({effect::unknown, "its file was replaced"});
        return changes_;
    }

private:
    using effect = schema_change::effect;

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
    }

    void compare_column(const std::string& key, const column_shape& former) {
        const auto found = after_.find(key);
        if (found == after_.end()) {
            after_.emplace("dropped " + former.name, "");
            return add(former.is_in_key ? effect::stale_keys : effect::leftover, former, "dropped");
        }
        const column_shape present(found->second);
        const effect staleness = former.is_in_key ? effect::stale_keys : effect::stale_values;
        if (present.name != former.name) {
            after_.emplace("dropped " + former.name, "");
            add(staleness, former, "renamed to " + broker::quoted(present.name));
        } else if (is_rewritten_ && present.version != former.version) {
            const bool stays_integer = postgres_type(former.type_oid) == type::integer && postgres_type(present.type_oid) == type::integer;
            const bool keeps_keys = stays_integer && former.type_oid != present.type_oid;
            add(keeps_keys ? effect::stale_values : staleness, former, "rewritten");
        }
    }

    void check_added(const column_shape& column) {
        if (column.fills_old_rows || is_rewritten_)
            add(effect::stale_values, column, "added with a default");
        else if (after_.contains("dropped " + column.name))
            add(effect::stale_values, column, "added again");
        else if (after_.contains("dropped "))
            add(effect::stale_values, column, "added, perhaps under the name of a dropped one");
    }

    const table_shape& before_;
    table_shape& after_;
    std::vector<schema_change> changes_;
    const bool is_rewritten_;
};

}  // namespace

// The catalog row of the system column -1 dates from the creation of its table.
std::map<std::uint32_t, table_shape> read_shapes(connection& database, std::span<const published_table> tables) {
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
             "UNION ALL SELECT root, 'attached ' || part, '' FROM parts JOIN pg_inherits i ON inhrelid = part "
             "JOIN pg_attribute a ON attrelid = part AND attnum = -1 WHERE part <> root AND NOT a.xmin = i.xmin "
             "UNION ALL SELECT root, 'label ' || oid, enumlabel::text FROM types JOIN pg_enum ON enumtypid = member";
    std::map<std::uint32_t, table_shape> shapes;
    database.query(query, [&](columns, values row) {
        const std::uint32_t oid = broker::number_in<std::uint32_t>(row[0].data).value_or(0);
        shapes[oid].emplace(row[1].data, row[2].data);
    });
    return shapes;
}

std::vector<schema_change> compare_shapes(const table_shape& before, table_shape& after) { return shape_comparison(before, after).run(); }

}  // namespace mqb::sqlx
