#include "publisher.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::sqlx {

namespace {

bool is_system_schema(dialect language, std::string_view schema) {
    if (schema == "information_schema") return true;
    if (language == dialect::postgres) return schema.starts_with("pg_");
    return schema == "mysql" || schema == "sys" || schema == "performance_schema";
}

}  // namespace

publisher::publisher(const sdk::context& made, const config& with) : ordered_publisher(made, with), config_(with) {
    config_.warn_of_server_risks(host());
    if (config_.insert_query.text.empty() && config_.lookup_query.text.empty()) return;
    query_shape_ = std::make_shared<const row_shape>(row_shape{row_shape::form::single, query_.emplace(config_.query()).sql()});
}

sdk::promises publisher::promise(const config& with) {
    sdk::promises all = broker::publisher::promise(with).ordered_retry();
    if (!with.lookup_query.text.empty()) return all.responds();
    const std::string query = lower_case(with.insert_query.text);
    const bool ignores_duplicates = query.find("do nothing", query.find("on conflict")) != std::string::npos;
    return with.key || ignores_duplicates ? all.idempotent() : all;
}

void publisher::open() {
    begin_connection();
    broker::reread_secrets(config_);
    const bool looks_up = !config_.lookup_query.text.empty();
    database_ = connect_to(config_, looks_up ? access::read : config_.auto_create_table ? access::create : access::write, cancellation_);
    next_ = std::make_unique<bulk>(database_->language);
    // The statement of a route file need not use `table`.
    if (table_.is_templated() || looks_up || (query_ && !config_.auto_create_table && !database_->describe(config_.table))) return;
    fixed_mapper_ = make_mapper(config_.table);
}

void publisher::close() noexcept {
    running_.reset();
    next_.reset();
    fixed_mapper_.reset();
    used_mappers_.clear();
    mappers_.clear();
    database_.reset();
}

std::shared_ptr<table_mapper> publisher::make_mapper(const std::string& table_name) {
    return std::make_shared<table_mapper>(host(), config_, *database_, [this, table_name] {
        finish_running(true);
        if (config_.auto_create_table) return database_->create_queue_table(table_name);
        return database_->require_table(table_name, config_.columns ? "" : "create it, or set auto_create_table");
    });
}

// A token that is the whole template can also supply the schema.
void publisher::check_table_name(const std::string& name) {
    const std::size_t dot = name.find('.');
    const std::string folded = lower_case(name.substr(dot + 1));
    if (!is_table_name(name) || folded.starts_with("mqb_") || folded.starts_with("pg_") || folded.starts_with("sqlite_"))
        table_.reject("is not a valid table name, or is reserved");
    if (dot == std::string::npos) return;
    const std::string schema = name.substr(0, dot);
    if (is_system_schema(database_->language, lower_case(schema))) table_.reject("is in a system schema");
    if (config_.schemas) {
        if (std::ranges::count(*config_.schemas, schema) == 0) table_.reject("is in a schema that the option `schemas` does not list");
    } else if (!std::exchange(has_warned_of_schema_, true)) {
        host().warn(sdk::join("the template of `table` gave ", broker::quoted(name),
                              ", which names a schema; set `schemas` to those that messages may write to"));
    }
}

table_mapper& publisher::mapper_for(sdk::message_view message) {
    if (fixed_mapper_) return *fixed_mapper_;
    const std::string& name = table_.of(message);
    check_table_name(name);
    const std::shared_ptr<table_mapper>& mapper = mappers_.get(name, [&] { return make_mapper(name); });
    used_mappers_.insert(mapper);
    return *mapper;
}

void publisher::try_permissions() {
    for (const std::string& name : database_->created_tables) report_created(sdk::join("the table '", name, '\''));
    if (query_) {
        database_->check_statement(query_->sql());
    } else if (fixed_mapper_) {
        database_->execute(fixed_mapper_->permission_probe());
    }
}

values publisher::bind(sdk::message_view message) {
    const values bound = query_.value().bind(host(), message);
    std::size_t bytes = 0;
    for (const value one : bound) bytes += one.data.size();
    if (bytes > database_->max_statement_bytes())
        throw sdk::rejected("the values have ", bytes, " bytes, and the server accepts ", database_->max_statement_bytes());
    return bound;
}

bool publisher::publish(broker::ticket number, sdk::message_view message) {
    require_no_gap();
    if (!config_.lookup_query.text.empty()) return turn_.is_due(tick) ? (hurry(), false) : (look_up(number, message), true);
    if (next_->is_full() || next_->rows().size() >= limit_.rows()) return false;
    if (query_) return next_->add(number, query_shape_, bind(message)), true;
    const std::size_t rows_before = next_->rows().size();
    try {
        const bool is_wanted = mapper_for(message).map(number, message, *next_);
        if (next_->rows().size() == rows_before) confirmed(number, is_wanted ? MQB_DELIVERED : MQB_DISCARDED);
    } catch (const sdk::failure& failed) {
        next_->truncate(rows_before);
        if (failed.answer == sdk::status::bad_config && table_.is_templated()) throw sdk::rejected(failed.what());
        throw;
    }
    return true;
}

void publisher::look_up(broker::ticket number, sdk::message_view message) {
    statement lookup = database_->sql(query_shape_->head);
    const values bound = bind(message);
    lookup.parameters.assign(bound.begin(), bound.end());
    lookup.has_message_values = true;
    std::string_view first;
    database_->query(lookup, [&](columns names, values row) {
        if (first.empty()) first = encoder_.encode(names, row);
    });
    sdk::metadata_block metadata;
    metadata.append_without(message.metadata(), [](std::string_view key) { return key == "sqlx.found"; });
    responded(number, metadata.text("sqlx.found", first.empty() ? "false" : "true").view(), first);
}

void publisher::flush() {
    turn_.restart();
    const std::span<const statement> statements = next_->statements();
    if (running_) return;
    if (statements.empty()) return used_mappers_.clear();
    running_ = std::exchange(next_, std::make_unique<bulk>(database_->language));
    hurry();
    limit_.begin();
    try {
        database_->submit(statements);
    } catch (const sql_error& error) { return recover(error); }
    finish_running(false);
}

void publisher::finish_running(bool waits) {
    if (!running_) return;
    try {
        if (!database_->finish(waits)) return;
    } catch (const sql_error& error) { return recover(error); }
    limit_.committed(running_->rows().size());
    confirm(running_->rows());
    running_.reset();
}

// Rows that were mapped to an outdated definition of the table are not at fault. Reconnecting maps them again.
void publisher::recover(const sql_error& error) {
    const std::unique_ptr<bulk> failed = std::move(running_);
    if (error.is_excessive) limit_.timed_out(failed->rows().size());
    if (error.answer == sdk::status::disconnected) throw sql_error(error);
    const auto has_changed = [&](const std::shared_ptr<table_mapper>& mapper) {
        try {
            return mapper && mapper->has_changed();
        } catch (const sdk::failure&) {
            if (!table_.is_templated()) throw;
            return true;
        }
    };
    if (has_changed(fixed_mapper_) || std::ranges::any_of(used_mappers_, has_changed))
        throw sdk::disconnected("the definition of the table has changed");
    isolate(*failed, failed->rows(), error, 1);
}

// Halves the failed rows until each bad message is alone. The good ones are written in their order.
void publisher::isolate(const bulk& all, std::span<const bulk::row> failed, const sql_error& error, int attempts) {
    constexpr int max_attempts = 3;
    if (error.answer == sdk::status::retry && attempts < max_attempts) return write(all, failed, attempts + 1);
    const bool blames_rows = error.answer == sdk::status::rejected || (error.answer == sdk::status::bad_config && table_.is_templated());
    if (!blames_rows) throw sql_error(error);
    if (failed.front().ticket == failed.back().ticket) return refused(failed.front().ticket, error.what());
    const std::uint64_t middle = failed.front().ticket + (failed.back().ticket - failed.front().ticket) / 2;
    const auto half = static_cast<std::size_t>(std::ranges::upper_bound(failed, middle, {}, &bulk::row::ticket) - failed.begin());
    write(all, failed.first(half), 1);
    write(all, failed.subspan(half), 1);
}

void publisher::write(const bulk& all, std::span<const bulk::row> some, int attempts) {
    limit_.begin();
    try {
        database_->submit(all.statements_for(some));
        database_->finish(true);
    } catch (const sql_error& error) {
        if (error.is_excessive) limit_.timed_out(some.size());
        return isolate(all, some, error, attempts);
    }
    confirm(some);
}

void publisher::confirm(std::span<const bulk::row> written) {
    for (const bulk::row& one : written) confirmed(one.ticket);
}

}  // namespace mqb::sqlx
