#include "session.hpp"

#include "log_link.hpp"

namespace mqb::sqlx::mysql {

session::session(sdk::host_ref host, const capture_settings& settings, const std::string& url, support::interrupter& cancellation)
    : database(connect_mariadb(settings, url, access::read, cancellation)), tables(host, settings, origin, *database), settings_(settings),
      url_(url) {
    if (settings.mode() != capture_mode::snapshot) origin.require_row_log(tables.databases());
}

std::unique_ptr<connection> session::connect(support::interrupter& cancellation) const {
    std::unique_ptr<connection> other = connect_mariadb(settings_, url_, access::read, cancellation);
    if (server(*other).identity() != origin.identity())
        throw sdk::disconnected("two connections have reached different servers; change capture cannot run through a load balancer");
    return other;
}

void session::require_history(const position& saved, support::interrupter& cancellation) const {
    const log_coordinates& marked = saved.mark.place;
    const std::vector<log_coordinates> files = origin.log_files();
    const auto file = std::ranges::find(files, marked.file, &log_coordinates::file);
    const bool is_mark_expired = file == files.end() && marked < files.at(0);
    if (saved.context->server == origin.identity() && !is_mark_expired) {
        if (file != files.end() && marked < *file && fingerprint_at(*connect(cancellation), marked) == saved.mark.fingerprint) return;
        throw history_lost(
            sdk::join("the server was restored or reset, and lacks the event that was read at ", marked.file, ':', marked.offset));
    }
    const binlog::gtid_set executed = origin.executed();
    if (!executed.contains(saved.gtids)) throw history_lost(sdk::join("the server has only executed '", executed.text(), '\''));
}

// Cluster servers may refuse named locks. For a session that holds any lock, MariaDB's catalog omits the tables that are being altered.
std::unique_ptr<connection> session::announce(const std::string& stream, support::interrupter& cancellation) const {
    std::unique_ptr<connection> holder = connect(cancellation);
    try {
        holder->execute("SET wait_timeout = 31536000");
        holder->rows(holder->sql("SELECT GET_LOCK(SHA2(") << value{type::text, stream} << ", 256), 0)");
    } catch (const sql_error&) { holder->execute("DO 0"); }
    return holder;
}

void session::convert_to_utf8(binlog::query_event& query) {
    if (query.collation != 0) collations.find(query.collation).characters.convert(query.text);
}

}  // namespace mqb::sqlx::mysql
