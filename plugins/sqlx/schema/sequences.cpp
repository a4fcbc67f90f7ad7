#include "sequences.hpp"

#include "dialects/dialects.hpp"

namespace mqb::sqlx::schema {

namespace {

// `candidates` is a list of expressions for the next value.
std::string advance_postgres_sequence(connection& database, const std::string& sequence, const std::string& step,
                                      const std::string& candidates) {
    statement update = database.sql("SELECT setval(");
    update << postgres_constant(sequence) << (step.starts_with('-') ? ", least(" : ", greatest(") << candidates
           << ", last_value + is_called::int * " << step << ")::bigint, false) FROM " << sequence;
    return database.rows(update).at(0).at(0);
}

struct column_counter {
    connection& database;
    const table_description& table;
    const column& numbered;
    std::string_view source_next;  // an integer, or NULL
    const std::string name = database.language.quote(numbered.name);

    std::string select(const std::string& expression) const {
        return database.rows(database.sql("SELECT ") << expression << " FROM " << table.sql_name).at(0).at(0);
    }

    // A default can use a sequence that the column does not own, also within a text.
    std::optional<std::string> advance_on_postgres() const {
        statement search =
            database.sql("SELECT seqrelid::regclass::text, seqincrement FROM pg_sequence, pg_attribute WHERE attrelid = to_regclass(");
        search << value{type::text, table.sql_name} << ") AND attname = " << value{type::text, numbered.name}
               << " AND seqrelid IN (SELECT to_regclass(pg_get_serial_sequence(attrelid::regclass::text, attname))::oid UNION "
                  "SELECT refobjid FROM pg_attrdef d JOIN pg_depend ON classid = d.tableoid AND objid = d.oid "
                  "WHERE adrelid = attrelid AND adnum = attnum AND refclassid = 'pg_class'::regclass)";
        const text_rows found = database.rows(search);
        if (found.empty()) return {};
        const std::string& sequence = found[0][0];
        const std::string& step = found[0][1];
        const bool descends = step.starts_with('-');
        const bool holds_counter = type_of_column(database.language, numbered).is_exact_number() &&
                                   (numbered.default_sql.empty() || numbered.default_sql.starts_with("nextval("));
        if (!holds_counter && source_next == "NULL")
            throw sdk::rejected("the next value of ", sequence, " is unknown; set it with setval()");
        const std::string after_rows =
            sdk::join("(SELECT ", descends ? "min(" : "max(", name, ")::numeric + ", step, " FROM ", table.sql_name, ')');
        return advance_postgres_sequence(database, sequence, step, sdk::join(holds_counter ? after_rows : "NULL", ", ", source_next));
    }

    // The catalog's copy of the counter can be a day old.
    std::string advance_on_mariadb() const {
        constexpr std::string_view option = " AUTO_INCREMENT=";
        const std::string definition = database.rows(database.sql("SHOW CREATE TABLE ") << table.sql_name).at(0).at(1);
        const std::size_t start = definition.find(option, definition.find("\n) "));
        std::string_view rest = start == std::string::npos ? "1" : std::string_view(definition).substr(start + option.size());
        const std::string_view current = base::take_digits(rest);
        std::string next = select(sdk::join("GREATEST(COALESCE(MAX(", name, "), 0) + 1, COALESCE(", source_next, ", 1), 0", current, ')'));
        if (next != current) database.execute(sdk::join("ALTER TABLE ", table.sql_name, option, next));
        return next;
    }

    // Without AUTOINCREMENT, a row gets the number after the highest.
    std::string advance_on_sqlite() const {
        const value table_name{type::text, table.location.name};
        statement search = database.sql("SELECT name FROM sqlite_master WHERE sql LIKE '% AUTOINCREMENT%' AND name = ");
        const text_rows found = database.rows(search << table_name << " COLLATE NOCASE");
        if (found.empty()) return select(sdk::join("coalesce(max(", name, "), 0) + 1"));
        const std::string constant = delimited_name(found[0][0], '\'');
        const std::string condition = " WHERE name = " + constant;
        database.execute(sdk::join("INSERT INTO sqlite_sequence SELECT ", constant, ", 0 WHERE NOT EXISTS (SELECT 1 FROM sqlite_sequence",
                                   condition, ')'));
        database.execute(sdk::join("UPDATE sqlite_sequence SET seq = max(seq, coalesce(", source_next, ", 1) - 1)", condition));
        return database.rows(database.sql("SELECT seq + 1 FROM sqlite_sequence") << condition).at(0).at(0);
    }
};

}  // namespace

std::optional<std::string> advance_sequence(connection& database, const table_description& table, const column& numbered,
                                            std::string_view source_next) {
    if (!numbered.has_default || numbered.is_generated) return {};
    const bool is_known = broker::number_in<std::int64_t>(source_next) || broker::number_in<std::uint64_t>(source_next);
    const column_counter counter{database, table, numbered, is_known ? source_next : "NULL"};
    if (database.language == postgres_dialect()) return counter.advance_on_postgres();
    if (numbered.default_sql.starts_with("nextval(")) throw sdk::rejected("it uses a SEQUENCE; set that with SETVAL()");
    if (numbered.kind != type::integer || !numbered.default_sql.empty()) return {};
    return database.language == mariadb_dialect() ? counter.advance_on_mariadb() : counter.advance_on_sqlite();
}

std::optional<std::string> advance_standalone_sequence(connection& database, const std::string& name, std::int64_t source_next) {
    const dialect& language = database.language;
    if (language == sqlite_dialect()) return {};
    const table_id id = table_id::parse(name);
    const std::string sequence = (id.schema.empty() ? "" : language.quote(id.schema) + '.') + language.quote(id.name);
    const std::string next = std::to_string(source_next);
    if (language == postgres_dialect()) {
        statement search = database.sql("SELECT seqincrement FROM pg_sequence WHERE seqrelid = to_regclass(");
        const text_rows steps = database.rows(search << value{type::text, sequence} << ")");
        if (steps.empty()) return {};
        return advance_postgres_sequence(database, sequence, steps[0][0], next);
    }
    statement search = database.sql("SELECT 1 FROM information_schema.tables WHERE table_type = 'SEQUENCE' AND table_schema = ");
    language.append_schema(search, id.schema);
    if (database.rows(search << " AND table_name = " << value{type::text, id.name}).empty()) return {};
    database.execute(sdk::join("DO SETVAL(", sequence, ", ", next, ", 0)"));  // it ignores a value that the sequence has passed
    return next + " or a later one";
}

}  // namespace mqb::sqlx::schema
