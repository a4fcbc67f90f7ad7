// A connection to an SQLite file.
#include "drivers.hpp"

#include <mqb/sdk/broker/url.hpp>

#include <sqlite3.h>
#include <unordered_map>

namespace mqb::sqlx {

namespace {

struct sqlite_address {
    explicit sqlite_address(std::string_view url) {
        url.remove_prefix(url.starts_with("sqlite://") ? 9 : 7);
        const std::size_t query = std::min(url.find('?'), url.size());
        if (query == 0 || url.starts_with(":memory:")) throw sdk::bad_config("url: the file is missing; use sqlite://FILE");
        uri = sdk::join(url.starts_with('/') ? "file://" : "file:", url.substr(0, query));
        if (query == url.size()) return;
        for (const std::string& parameter : broker::split(url.substr(query + 1), '&')) {
            if (parameter != "mode=ro" && parameter != "mode=rw" && parameter != "mode=rwc")
                throw sdk::bad_config("url: the parameter ", broker::quoted(parameter), " is not mode=ro, mode=rw or mode=rwc");
            mode = parameter.substr(5);
        }
    }
    std::string uri, mode;
};

type type_of_declaration(const char* declared) {
    const std::string name = lower_case(declared != nullptr ? declared : "");
    const auto has = [&](std::string_view part) { return name.find(part) != std::string::npos; };
    if (has("json")) return type::json;
    if (has("bool")) return type::boolean;
    if (has("int")) return type::integer;
    if (has("char") || has("clob") || has("text")) return type::text;
    if (has("blob")) return type::binary;
    return has("timestamp") || has("datetime") ? type::timestamp : type::number;
}

column sqlite_result_column(sqlite3_stmt* handle, int index) {
    const char* const declared = sqlite3_column_decltype(handle, index);
    return {sqlite3_column_name(handle, index), type_of_declaration(declared), declared != nullptr ? declared : ""};
}

bool is_json(std::string_view text) {
    try {
        return sdk::parse_json(text, {.bytes = text.size(), .values = text.size() + 1}), true;
    } catch (const sdk::json_error&) { return false; }
}

// The double that this decimal number becomes, unless that would change its value.
std::optional<double> exact_double(std::string_view text) {
    double number = 0;
    if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc{}) return {};
    const std::string_view mantissa = text.substr(0, text.find_first_of("eE"));
    const auto digits = std::ranges::count_if(mantissa, [](char c) { return c >= '0' && c <= '9'; });
    return digits <= std::numeric_limits<double>::digits10 || sdk::join(number) == text ? std::optional(number) : std::nullopt;
}

class sqlite final : public connection {
public:
    sqlite(const sqlite_address& file, access need)
        : connection(sqlite_dialect()), name_(file.uri.substr(file.uri.starts_with("file://") ? 7 : 5)) {
        constexpr int lock_timeout_ms = 2000;  // a longer wait could not be cancelled
        const bool creates = file.mode == "rwc" || (file.mode.empty() && need == access::create);
        const int mode = file.mode == "ro" ? SQLITE_OPEN_READONLY : SQLITE_OPEN_READWRITE | (creates ? SQLITE_OPEN_CREATE : 0);
        sqlite3* opened = nullptr;
        const int code = sqlite3_open_v2(file.uri.c_str(), &opened, mode | SQLITE_OPEN_URI | SQLITE_OPEN_NOMUTEX, nullptr);
        handle_.reset(opened);
        if (code == SQLITE_CANTOPEN)
            throw sdk::bad_config("cannot open '", name_, "': ", std::generic_category().message(sqlite3_system_errno(opened)));
        check(code);
        sqlite3_busy_timeout(opened, lock_timeout_ms);
        execute("PRAGMA foreign_keys = ON");
    }

    void check_statement(const std::string& text) override { prepare(text); }

    void execute(const std::string& text) override {
        if (text == "ROLLBACK" && sqlite3_get_autocommit(handle_.get()) != 0) return;  // some errors roll back by themselves
        require_same_file();
        check(sqlite3_exec(handle_.get(), text.c_str(), nullptr, nullptr, nullptr));
    }

    void query(const statement& what, const row_visitor& each) override {
        if (sqlite3_get_autocommit(handle_.get()) != 0) require_same_file();
        const broker::owned<sqlite3_stmt, sqlite3_reset> running(prepare(what.sql));
        sqlite3_stmt* const handle = running.get();
        if (std::cmp_not_equal(sqlite3_bind_parameter_count(handle), what.parameters.size()))
            throw sql_error(sdk::status::bad_config, sdk::join("the query has ", sqlite3_bind_parameter_count(handle),
                                                               " parameters instead of ", what.parameters.size()));
        for (std::size_t i = 0; i < what.parameters.size(); ++i) check(bind(handle, static_cast<int>(i + 1), what.parameters[i]));
        std::vector<column> names;
        std::vector<value> row;
        std::vector<std::string> scratch;
        const int earlier_changes = sqlite3_total_changes(handle_.get());
        for (int code = 0; (code = sqlite3_step(handle)) != SQLITE_DONE;) {
            check(code, true);
            for (int i = static_cast<int>(names.size()); i < sqlite3_column_count(handle); ++i)
                names.push_back(sqlite_result_column(handle, i));
            row.resize(names.size());
            scratch.resize(names.size());
            for (std::size_t i = 0; i < row.size(); ++i) row[i] = cell(handle, static_cast<int>(i), names[i].kind, scratch[i]);
            if (what.expected_version && row.front().data != what.expected_version) throw outdated_table_error();
            if (each) each(names, row);
        }
        if (sqlite3_stmt_readonly(handle) == 0 && sqlite3_total_changes(handle_.get()) == earlier_changes) ++unmatched_writes;
    }

    std::optional<table_description> describe(std::string_view name) override {
        table_description out{language.quote_table(name), {}, {}, {}, {{}, table_id::parse(name).name}};
        const value table{type::text, out.location.name};
        out.version = rows(sql(language.version_query(out))).at(0).at(0);
        for (const auto& row :
             rows(sql("SELECT name, type, hidden, `notnull`, dflt_value, pk = 1 AND max(pk) OVER () = 1 FROM pragma_table_xinfo(")
                  << table << ") WHERE hidden <> 1 ORDER BY cid")) {
            const bool is_rowid = row[5] == "1" && lower_case(row[1]) == "integer";
            out.columns.push_back({.name = row[0],
                                   .kind = type_of_declaration(row[1].c_str()),
                                   .declared_type = row[1],
                                   .is_generated = row[2] != "0",
                                   .is_nullable = row[3] == "0" && !is_rowid,
                                   .has_default = !row[4].empty() || is_rowid,
                                   .base_type = row[1],
                                   .default_sql = row[4]});
        }
        if (out.columns.empty()) return {};
        for (const auto& row : rows(sql("SELECT name FROM pragma_table_xinfo(") << table << ") WHERE pk > 0 ORDER BY pk"))
            out.primary_key.push_back(row[0]);
        if (!out.primary_key.empty()) out.unique_keys.push_back(out.primary_key);
        std::string index;
        for (const auto& row :
             rows(sql("SELECT l.name, i.name FROM pragma_index_list(")
                  << table << ") l, pragma_index_info(l.name) i WHERE l.\"unique\" AND NOT l.partial ORDER BY l.name, i.seqno")) {
            if (std::exchange(index, row[0]) != row[0]) out.unique_keys.emplace_back();
            out.unique_keys.back().push_back(row[1]);
        }
        return out;
    }

private:
    // SQLite keeps using a file that has lost its name, where nobody else reads or writes.
    void require_same_file() const {
        int has_moved = 0;
        sqlite3_file_control(handle_.get(), "main", SQLITE_FCNTL_HAS_MOVED, &has_moved);
        if (has_moved != 0) throw sql_error(sdk::status::disconnected, sdk::join('\'', name_, "' was removed or replaced"));
    }

    // While a statement runs, SQLITE_ERROR comes from a function that rejects its argument, unless the schema has changed.
    void check(int code, bool is_running = false) const {
        if (code == SQLITE_OK || code == SQLITE_ROW) return;
        const std::string_view message = sqlite3_errmsg(handle_.get());
        const bool is_schema_error =
            !is_running || message.starts_with("no such ") || message.find("has no column") != std::string_view::npos;
        if (code == SQLITE_CONSTRAINT || code == SQLITE_MISMATCH || code == SQLITE_TOOBIG || (code == SQLITE_ERROR && !is_schema_error)) {
            sql_error error(sdk::status::rejected, message);
            error.violates_foreign_key = message.starts_with("FOREIGN KEY");
            throw sql_error(error);
        }
        const bool is_transient = code == SQLITE_FULL || code == SQLITE_IOERR || code == SQLITE_NOMEM || code == SQLITE_PROTOCOL;
        const bool is_locked = code == SQLITE_BUSY || code == SQLITE_LOCKED;
        throw sql_error(is_locked || is_transient ? sdk::status::disconnected : sdk::status::bad_config,
                        sdk::join('\'', name_, "': ", message));
    }

    sqlite3_stmt* prepare(const std::string& text) {
        if (const auto known = prepared_.find(text); known != prepared_.end()) return known->second.get();
        if (prepared_.size() >= max_cached_statements) prepared_.clear();
        sqlite3_stmt* handle = nullptr;
        const char* rest = nullptr;
        check(sqlite3_prepare_v2(handle_.get(), text.c_str(), -1, &handle, &rest));
        broker::owned<sqlite3_stmt, sqlite3_finalize> made(handle);
        if (!made || std::string_view(rest).find_first_not_of(" \t\r\n;") != std::string_view::npos)
            throw sql_error(sdk::status::bad_config, "the query must be exactly one statement");
        return prepared_.emplace(text, std::move(made)).first->second.get();
    }

    static int bind(sqlite3_stmt* handle, int at, value one) {
        const char* const data = one.data.empty() ? "" : one.data.data();
        if (one.is_null()) return sqlite3_bind_null(handle, at);
        if (one.kind == type::binary) return sqlite3_bind_blob64(handle, at, data, one.data.size(), nullptr);
        if (one.kind == type::boolean) return sqlite3_bind_int(handle, at, one.data == "true" ? 1 : 0);
        if (one.kind == type::integer || one.kind == type::number) {
            if (const auto integer = broker::number_in<std::int64_t>(one.data)) return sqlite3_bind_int64(handle, at, *integer);
            if (const auto real = exact_double(one.data)) return sqlite3_bind_double(handle, at, *real);
        }
        return sqlite3_bind_text64(handle, at, data, one.data.size(), nullptr, SQLITE_UTF8);
    }

    // Any column can hold any type, so the declared type only refines the stored one.
    static value cell(sqlite3_stmt* handle, int at, type declared, std::string& scratch) {
        const int stored = sqlite3_column_type(handle, at);
        if (stored == SQLITE_NULL) return {};
        if (stored == SQLITE_INTEGER) {
            const std::int64_t integer = sqlite3_column_int64(handle, at);
            if (declared == type::boolean && (integer == 0 || integer == 1)) return {type::boolean, integer == 1 ? "true" : "false"};
            return {type::integer, scratch = std::to_string(integer)};
        }
        if (stored == SQLITE_FLOAT) {
            scratch = sdk::join(sqlite3_column_double(handle, at));
            return {type::number, scratch.append(scratch.find_first_of(".en") == std::string::npos ? ".0" : "")};
        }
        const auto* const bytes = static_cast<const char*>(sqlite3_column_blob(handle, at));
        const std::string_view data(bytes != nullptr ? bytes : "", static_cast<std::size_t>(sqlite3_column_bytes(handle, at)));
        if (stored == SQLITE_BLOB || !sdk::is_utf8(data)) return {type::binary, data};
        return {declared == type::timestamp || (declared == type::json && is_json(data)) ? declared : type::text, data};
    }

    const std::string name_;
    broker::owned<sqlite3, sqlite3_close_v2> handle_;
    std::unordered_map<std::string, broker::owned<sqlite3_stmt, sqlite3_finalize>> prepared_;
};

}  // namespace

void check_sqlite_url(const std::string& url) { static_cast<void>(sqlite_address(url)); }

std::unique_ptr<connection> open_sqlite(const server_settings& with, access need) {
    return std::make_unique<sqlite>(sqlite_address(with.url), need);
}

}  // namespace mqb::sqlx
