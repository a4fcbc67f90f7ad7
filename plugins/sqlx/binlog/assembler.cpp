#include "assembler.hpp"

#include "compression.hpp"
#include "rows.hpp"

#include <algorithm>

namespace mqb::sqlx::binlog {

std::optional<transaction> assembler::add(const event& source) {
    dispatch(source);
    if (!std::exchange(is_complete_, false)) return {};
    return std::exchange(current_, std::nullopt);
}

void assembler::dispatch(const event& source) {
    if (operation_of(source.type) != row_operation::none) return add_rows(source);
    switch (source.type) {
        case event_type::mysql_gtid:
        case event_type::tagged_gtid:
        case event_type::mariadb_gtid: return begin(source);
        case event_type::table_map: return add_table_map(source);
        case event_type::query:
        case event_type::compressed_query:
        case event_type::execute_load: return add_query(source);
        case event_type::compressed_transaction: return expand_transaction(source, [this](const event& inner) { dispatch(inner); });
        case event_type::commit: return finish(outcome::committed);
        case event_type::xa_prepare: {
            const bool has_one_phase = byte_reader(source.body).byte() != 0;
            return finish(has_one_phase ? outcome::committed : outcome::xa_prepared);
        }
        // A new file in the middle of a transaction means that the server crashed before committing it.
        case event_type::format_description: return current_.reset();
        case event_type::anonymous_gtid: throw unreadable("a transaction has no GTID; set gtid_mode = ON");
        case event_type::incident: throw unreadable("the server has logged an incident, which means that changes are missing from its log");
        // These accompany a statement or describe the log, and change no rows.
        case event_type::integer_variable:
        case event_type::random_seed:
        case event_type::user_variable:
        case event_type::begin_load:
        case event_type::append_block:
        case event_type::delete_file:
        case event_type::rows_query:
        case event_type::annotate_rows:
        case event_type::stop:
        case event_type::rotate:
        case event_type::heartbeat:
        case event_type::heartbeat_v2:
        case event_type::ignorable:
        case event_type::previous_gtids:
        case event_type::transaction_context:
        case event_type::view_change:
        case event_type::checkpoint:
        case event_type::gtid_list:
        case event_type::start_encryption: return;
        default: throw unreadable(sdk::join("an event has the unknown type ", static_cast<int>(source.type)));
    }
}

void assembler::begin(const event& source) {
    if (current_) throw unreadable("a transaction has no end");
    const event_header& header = source;
    current_.emplace(transaction{transaction_start::parse(source), header, spool(spool_directory_, memory_bytes_)});
    has_begun_ = current_->start.implies_begin;
    tables_.clear();
    savepoints_.clear();
}

void assembler::finish(outcome result) {
    open_transaction().result = result;
    is_complete_ = true;
}

transaction& assembler::open_transaction() {
    if (!current_ || is_complete_) throw unreadable("a change is outside any transaction");
    return *current_;
}

void assembler::add_table_map(const event& source) {
    spool& rows = open_transaction().rows;
    std::optional<table_name>& name = tables_[table_id(source.body)];
    name = table_map::parse_name(source.body);
    if (scope_.selects(*name))
        rows.append(source);
    else
        name.reset();
}

void assembler::add_rows(const event& source) {
    const auto table = tables_.find(table_id(source.body));
    require_valid(table != tables_.end(), "table id");
    if (!table->second) return;
    try {
        require_full_rows(source, *table->second);
    } catch (const unreadable&) {
        if (!scope_.repairs()) throw;
        return add_unknown_rows(*table->second);
    }
    open_transaction().rows.append(source);
}

void assembler::add_query(const event& source) {
    transaction& open = open_transaction();
    query_event query = query_event::parse(source);
    scope_.convert_to_utf8(query);
    const logged_statement parsed = logged_statement::parse(query);
    switch (parsed.kind) {
        case statement_kind::begin: has_begun_ = true; break;
        case statement_kind::commit: return finish(outcome::committed);
        case statement_kind::rollback: open.rows.truncate(0); return finish(outcome::committed);
        case statement_kind::savepoint: savepoints_[parsed.name] = open.rows.size(); break;
        case statement_kind::rollback_to: roll_back_to(parsed.name); break;
        case statement_kind::xa_end: open.xa_id = parsed.name; break;
        case statement_kind::xa_commit: open.xa_id = parsed.name; return finish(outcome::xa_committed);
        case statement_kind::xa_rollback: open.xa_id = parsed.name; return finish(outcome::xa_rolled_back);
        case statement_kind::data: add_statement(parsed); break;
        case statement_kind::definition:
            for (const table_effect& change : parsed.effects)
                if (scope_.selects(change.name)) open.effects.push_back(change);
    }
    if (!has_begun_) finish(outcome::committed);
}

void assembler::roll_back_to(const std::string& savepoint) {
    const auto found = savepoints_.find(savepoint);
    require_valid(found != savepoints_.end(), "savepoint");
    const std::size_t size = found->second;
    open_transaction().rows.truncate(size);
    std::erase_if(savepoints_, [&](const auto& later) { return later.second > size; });
}

void assembler::add_unknown_rows(const table_name& name) {
    std::vector<table_effect>& effects = open_transaction().effects;
    const auto is_same = [&](const table_effect& known) { return known.what == effect::written && known.name == name; };
    if (std::ranges::none_of(effects, is_same)) effects.push_back({name, effect::written});
}

// Hosting services and checksum tools log statements on their own databases. In a captured one, a view or trigger may reach any table.
// The statement is not quoted, because it holds values.
void assembler::add_statement(const logged_statement& write) {
    if (!write.effects.empty() && !scope_.selects({write.effects[0].name.database, {}})) return;
    if (scope_.repairs()) return add_unknown_rows({});
    const std::string subject = write.effects.empty() ? "a change" : "a change of " + write.effects[0].name.text();
    throw unreadable(subject + " was logged as a statement, without its rows; set binlog_format = ROW for all sessions");
}

}  // namespace mqb::sqlx::binlog
