#include "logged_statement.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <utility>

namespace mqb::sqlx::binlog {

namespace {

// Otherwise the value of a string depends on escapes, a character set or MariaDB's EMPTY_STRING_IS_NULL.
bool has_plain_strings(const query_event& query) {
    constexpr std::uint64_t empty_string_is_null = std::uint64_t{1} << 32;
    const auto is_plain = [](unsigned char character) { return character < 0x80 && character != '\\'; };
    return (query.sql_mode & empty_string_is_null) == 0 && std::ranges::all_of(query.text, is_plain);
}

// Nothing if the tokens begin any other expression.
std::optional<std::string> read_literal(sql_tokens tokens, bool allows_strings) {
    std::string literal;
    if (tokens.is_string()) {
        if (!allows_strings) return {};
        literal = tokens.take();
    } else if (tokens.is({"TRUE", "FALSE"})) {
        literal = tokens.is({"TRUE"}) ? "1" : "0";
        tokens.take();
    } else {
        if (tokens.accept({"-"})) literal = "-";
        const std::string digits = tokens.take();
        literal += digits;
        if (digits.find_first_not_of("0123456789") != std::string::npos || (digits.starts_with('0') && literal != "0")) return {};
    }
    if (!tokens.at_end() && !tokens.is({",", "NOT", "NULL", "COMMENT", "AFTER", "FIRST", "COLLATE", "CHECK"})) return {};
    return literal;
}

class statement_parser {
public:
    explicit statement_parser(const query_event& query)
        : tokens_(query.text, query.sql_mode), database_(query.database), has_plain_strings_(has_plain_strings(query)) {}

    logged_statement parse() {
        result_.kind = read_statement();
        return std::move(result_);
    }

private:
    statement_kind read_statement() {
        using enum statement_kind;
        if (tokens_.accept({"SET"})) {
            if (!tokens_.accept({"STATEMENT"})) return definition;
            tokens_.skip_past({"FOR"});
        }
        if (tokens_.accept({"BEGIN"})) return begin;
        if (tokens_.accept({"COMMIT"})) return commit;
        if (tokens_.accept({"SAVEPOINT"})) return read_name(savepoint);
        if (tokens_.accept({"ROLLBACK"})) return tokens_.accept({"TO"}) ? read_name(rollback_to) : rollback;
        if (tokens_.accept({"XA"})) return read_xa();
        if (tokens_.accept({"CREATE"})) return read_create();
        if (tokens_.accept({"ALTER"})) return read_alter();
        if (tokens_.accept({"DROP"})) return read_drop();
        if (tokens_.accept({"RENAME"})) return read_rename();
        if (tokens_.accept({"TRUNCATE"})) {
            tokens_.accept({"TABLE"});
            add(read_table(), effect::truncated);
            return definition;
        }
        if (tokens_.accept({"ANALYZE"}) && tokens_.is({"TABLE", "TABLES"})) return definition;
        if (tokens_.at_end() || tokens_.is({"GRANT", "REVOKE", "FLUSH", "OPTIMIZE", "REPAIR", "INSTALL", "UNINSTALL"})) return definition;
        read_written_table();
        return data;
    }

    statement_kind read_name(statement_kind kind) {
        while (!tokens_.at_end()) result_.name += tokens_.take();
        result_.name = base::lower_case(result_.name);
        return kind;
    }

    statement_kind read_xa() {
        if (tokens_.accept({"END"})) return read_name(statement_kind::xa_end);
        if (tokens_.accept({"COMMIT"})) return read_name(statement_kind::xa_commit);
        if (tokens_.accept({"ROLLBACK"})) return read_name(statement_kind::xa_rollback);
        return tokens_.is({"START"}) ? statement_kind::begin : statement_kind::data;
    }

    void read_written_table() {
        const bool inserts = tokens_.accept({"INSERT", "REPLACE"});
        if (!inserts && !tokens_.accept({"UPDATE", "DELETE"})) return;
        tokens_.skip_all({"LOW_PRIORITY", "HIGH_PRIORITY", "DELAYED", "QUICK", "IGNORE", "INTO", "FROM"});
        const table_name table = read_table();
        if (inserts || tokens_.at_end() || tokens_.is({"SET", "WHERE"})) add(table, effect::written);
    }

    // In the row format, the server logs CREATE TABLE ... SELECT as a plain CREATE TABLE and rows.
    statement_kind read_create() {
        const bool replaces = tokens_.accept({"OR"}) && tokens_.accept({"REPLACE"});
        if (replaces && tokens_.accept({"DATABASE", "SCHEMA"})) add({tokens_.take(), {}}, effect::dropped);
        if (!tokens_.accept({"TABLE"})) return statement_kind::definition;
        const bool may_exist = tokens_.is({"IF"});
        const table_name table = read_table();
        if (tokens_.skip_past({"SELECT"})) {
            add(table, effect::written);
            return statement_kind::data;
        }
        if (replaces) add(table, effect::dropped);
        add(table, may_exist ? effect::created_if_missing : effect::created);
        return statement_kind::definition;
    }

    statement_kind read_drop() {
        if (tokens_.accept({"DATABASE", "SCHEMA"})) {
            skip_condition();
            add({tokens_.take(), {}}, effect::dropped);
        } else if (tokens_.accept({"TABLE", "TABLES"})) {
            do { add(read_table(), effect::dropped); } while (tokens_.accept({","}));
        }
        return statement_kind::definition;
    }

    statement_kind read_rename() {
        while (tokens_.accept({"TABLE", "TABLES", ","})) {
            add(read_table(), effect::dropped);
            tokens_.skip_past({"TO"});
            add(read_table(), effect::moved_in);
        }
        return statement_kind::definition;
    }

    // With IGNORE, MariaDB deletes the rows that violate a new constraint.
    statement_kind read_alter() {
        tokens_.accept({"ONLINE"});
        effect strongest = tokens_.accept({"IGNORE"}) ? effect::rows_removed : effect::altered;
        if (!tokens_.accept({"TABLE"})) return statement_kind::definition;
        const table_name table = read_table();
        if (tokens_.accept({"WAIT"})) tokens_.take();
        tokens_.accept({"NOWAIT"});
        const bool changes_constraints = sql_tokens(tokens_).skip_past({"FOREIGN", "REFERENCES", "CONSTRAINT"});
        do {
            strongest = std::max(strongest, read_alteration());
            while (!at_clause_end()) tokens_.take();
        } while (tokens_.accept({","}));
        result_.effects.push_back({table, strongest, columns_, has_unknown_values_});
        if (changes_constraints) add(table, effect::constraints_changed);
        return statement_kind::definition;
    }

    effect read_alteration() {
        if (tokens_.accept({"ADD"})) return read_addition();
        if (tokens_.accept({"DROP"})) {
            if (tokens_.is({"PARTITION"})) return effect::partition_removed;
            if (tokens_.is({"PRIMARY"})) return effect::key_changed;
            return is_at_constraint() ? effect::altered : read_dropped_column();
        }
        if (tokens_.accept({"RENAME"})) {
            if (is_at_constraint()) return effect::altered;
            if (tokens_.is({"COLUMN"})) return read_renamed_column();
            tokens_.accept({"TO", "AS", "="});
            add(read_table(), effect::moved_in);
            return effect::dropped;
        }
        if (tokens_.accept({"EXCHANGE", "CONVERT"})) {
            if (tokens_.is({"TO"})) return rewrite_values();
            if (tokens_.skip_past({"TABLE"})) add(read_table(), effect::rows_removed);
            return effect::partition_removed;
        }
        if (tokens_.is({"TRUNCATE"})) return effect::partition_removed;
        if (tokens_.is({"DISCARD", "IMPORT"})) return effect::rows_removed;
        if (!tokens_.is({"CHANGE", "MODIFY"})) return effect::altered;
        if (tokens_.accept({"CHANGE"})) read_renamed_column();
        return rewrite_values();
    }

    effect rewrite_values() {
        has_unknown_values_ = true;
        return effect::rewritten;
    }

    std::string read_column_name() {
        tokens_.accept({"COLUMN"});
        skip_condition();
        return tokens_.take();
    }

    effect read_dropped_column() {
        columns_.push_back({{}, read_column_name()});
        return effect::column_dropped;
    }

    effect read_renamed_column() {
        const std::string former_name = read_column_name();
        tokens_.accept({"TO"});
        const std::string name = tokens_.take();
        if (name != former_name) columns_.push_back({name, former_name});
        return effect::rewritten;
    }

    effect read_addition() {
        tokens_.accept({"COLUMN"});
        skip_condition();
        const bool is_column = !is_at_constraint() && !tokens_.is({"PARTITION"});
        bool has_value = false;
        std::optional<std::string> literal;
        const bool is_list = tokens_.accept({"("});
        bool is_at_name = is_column;
        while (!at_clause_end()) {
            if (tokens_.is({"PRIMARY"})) return effect::key_changed;
            if (is_at_name) columns_.push_back({sql_tokens(tokens_).take()});
            is_at_name = is_list && tokens_.depth() == 1 && tokens_.is({","});
            const bool is_default = tokens_.is({"DEFAULT"});
            if (tokens_.accept({"DEFAULT", "TIMESTAMP"})) {  // a TIMESTAMP can have an implicit default
                if (is_default) literal = read_literal(tokens_, has_plain_strings_);
                has_value |= !tokens_.is({"NULL"});
                continue;
            }
            has_value |= tokens_.is({"NOT", "AS", "AUTO_INCREMENT", "SERIAL"});
            tokens_.take();
        }
        if (!is_column || !has_value) return effect::altered;
        if (is_list || !literal) return rewrite_values();
        columns_.back().literal = std::move(literal);
        return effect::rewritten;
    }

    bool is_at_constraint() const {
        return tokens_.is({"INDEX", "KEY", "UNIQUE", "FULLTEXT", "SPATIAL", "FOREIGN", "CONSTRAINT", "CHECK"});
    }
    bool at_clause_end() const { return tokens_.at_end() || (tokens_.depth() == 0 && tokens_.is({","})); }
    void skip_condition() { tokens_.skip_all({"IF", "NOT", "EXISTS"}); }
    table_name read_table() {
        skip_condition();
        return take_table_name(tokens_, database_);
    }
    void add(table_name table, effect what) { result_.effects.push_back({std::move(table), what}); }

    sql_tokens tokens_;
    const std::string& database_;
    logged_statement result_;
    std::vector<column_change> columns_;
    const bool has_plain_strings_;
    bool has_unknown_values_ = false;
};

}  // namespace

logged_statement logged_statement::parse(const query_event& query) {
    logged_statement parsed = statement_parser(query).parse();
    for (table_effect& change : parsed.effects) change.is_from_dump = query.skips_unique_checks;
    return parsed;
}

table_name take_table_name(sql_tokens& tokens, const std::string& default_database) {
    table_name name{default_database, tokens.take()};
    if (tokens.accept({"."})) name.database = std::exchange(name.table, tokens.take());
    return name;
}

}  // namespace mqb::sqlx::binlog
