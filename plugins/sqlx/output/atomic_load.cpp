#include "atomic_load.hpp"

#include "dialects/dialects.hpp"

namespace mqb::sqlx {

atomic_load::atomic_load(const sdk::context& made, const config& options)
    : connection(dialect_of(options.url)), host_(made.host()), config_(options), replaces_(options.load_mode == load_policy::replace) {
    if (made.path().starts_with("replay.")) throw sdk::bad_config("load_mode: dead letters are only a part of a load; run the route again");
    const bool is_finite = made.input_promises(MQB_FINITE);
    if (made.input_promises(MQB_KEEPS_POSITION) || made.input_promises(MQB_EMPTIED_AT_STOP) ||
        (!is_finite && !made.input_promises(MQB_ACKNOWLEDGES)))
        throw sdk::bad_config(
            "load_mode: the input consumes its messages or saves a position, so a rollback would lose them; "
            "read files or objects with resume: false, or a table with read_once: true");
    if (!is_finite && !made.drains()) throw sdk::bad_config("load_mode: needs an input that ends; set exit_on_empty: true, or use --drain");
}

void atomic_load::open(std::unique_ptr<connection> session) {
    session_ = std::move(session);
    money = session_->money;
    if (const auto table = session_->describe(config_.table)) require_suitable(table.value());
}

void atomic_load::close() noexcept {
    session_.reset();
    if (!has_begun_ || has_failed()) return;
    failure_ = "load_mode: nothing was committed, because the load was interrupted; run it again";
    host_.warning(failure_);
}

void atomic_load::require_intact() const {
    if (has_failed()) throw sdk::bad_config(failure_);
}

void atomic_load::fail(std::string_view reason) {
    if (!has_failed()) failure_ = sdk::join("load_mode: nothing was committed: ", reason);
    throw sdk::bad_config(failure_);
}

void atomic_load::call(const std::function<void()>& work) {
    require_intact();
    try {
        work();
    } catch (const sdk::failure& error) {
        if (has_begun_) fail(error.what());
        throw;
    }
}

void atomic_load::require_suitable(const table_description& table) {
    if (replaces_ && !session_->rows(language.referrers_query(table)).empty())
        fail(sdk::join("a foreign key refers to ", table.sql_name, ", so replace could change other rows; use atomic_append with key"));
    if (language != mariadb_dialect()) return;
    statement engines =
        sql("SELECT 1 FROM information_schema.tables t JOIN information_schema.engines e ON e.engine = t.engine "
            "WHERE e.transactions = 'YES' AND table_name = ");
    engines << value{type::text, table.location.name} << " AND table_schema = ";
    language.append_schema(engines, table.location.schema);
    if (session_->rows(engines).empty()) fail(sdk::join(table.sql_name, " is not a table with transactions; use the engine InnoDB"));
}

void atomic_load::refuse_implicit_commit(std::string_view text) {
    const bool is_ddl = text.starts_with("ALTER ") || text.starts_with("CREATE ") || text.starts_with("DROP ");
    if (has_begun_ && is_ddl && language == mariadb_dialect())
        fail(sdk::join("MySQL cannot change a table within a transaction; first run ", text));
}

// Two replacements at once must not both leave their rows. MySQL's gap locks and PostgreSQL's table lock prevent that.
void atomic_load::begin() {
    has_begun_ = true;
    const table_description table = session_->require_table(config_.table);
    require_suitable(table);
    if (replaces_ && language == mariadb_dialect()) session_->execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
    session_->execute(std::string(language.text.begin));
    session_->execute("SAVEPOINT mqb_load");
    if (!replaces_) return;
    if (language == postgres_dialect()) session_->execute(sdk::join("LOCK TABLE ", table.sql_name, " IN SHARE ROW EXCLUSIVE MODE"));
    session_->execute("DELETE FROM " + table.sql_name);
}

// The savepoint proves that the transaction is still the one that began.
void atomic_load::commit() {
    if (replaces_ && rows(sql(sdk::join("SELECT 1 FROM ", require_table(config_.table).sql_name, " LIMIT 1"))).empty())
        fail("no row has reached the table, and replace never empties a table");
    execute("RELEASE SAVEPOINT mqb_load");
    has_begun_ = false;
    try {
        session_->execute("COMMIT");
    } catch (const sdk::failure& error) {
        if (error.answer != sdk::status::disconnected) fail(error.what());
        throw sdk::bad_config("load_mode: the commit was not confirmed, so the table has all rows or none of them: ", error.what());
    }
}

std::string atomic_load::conclude(std::string_view request) {
    try {
        require_intact();
        const sdk::json_value run = sdk::parse_json(request);
        if (const sdk::json_value* const count = run.find("undelivered"))
            fail(sdk::join(count->text, " of the messages became dead letters or returned to the input; correct that and run it again"));
        if (replaces_ && !has_begun_) fail("the input had no rows, and replace never empties a table");
        if (has_begun_) commit();
        return "{}";
    } catch (const std::exception& error) {
        std::string response = R"({"failed":)";
        sdk::append_json_text(response, error.what());
        return response + '}';
    }
}

void atomic_load::submit(std::span<const statement> all) {
    call([&] {
        if (!has_begun_) begin();
        if (language.traits.has_pipelines) return session_->submit(all);
        for (statement write : all) {
            write.has_message_values = true;
            session_->query(write);
        }
    });
}

bool atomic_load::finish(bool waits) {
    bool is_finished = false;
    call([&] { is_finished = session_->finish(waits); });
    unmatched_writes += std::exchange(session_->unmatched_writes, 0U);
    return is_finished;
}

// A caller's own transaction becomes a part of the load.
void atomic_load::execute(const std::string& text) {
    refuse_implicit_commit(text);
    if (has_begun_ && text == "ROLLBACK") fail("a change of the table has failed");
    if (has_begun_ && (text == language.text.begin || text == "COMMIT")) return;
    call([&] { session_->execute(text); });
}

void atomic_load::query(const statement& what, const row_visitor& each) {
    refuse_implicit_commit(what.sql);
    call([&] { session_->query(what, each); });
}

std::optional<table_description> atomic_load::describe(std::string_view name) {
    std::optional<table_description> table;
    call([&] { table = session_->describe(name); });
    return table;
}

void atomic_load::check_statement(const std::string& text) {
    call([&] { session_->check_statement(text); });
}

void atomic_load::forget_statements() noexcept {
    if (session_) session_->forget_statements();
}

void atomic_load::set_parameter(std::string_view name, std::string_view setting) {
    call([&] { session_->set_parameter(name, setting); });
}

void atomic_load::use_server_sql_mode() {
    call([&] { session_->use_server_sql_mode(); });
}

}  // namespace mqb::sqlx
