#include "table_watch.hpp"

#include "checkpoint.hpp"

#include <sys/stat.h>
#include <sstream>

namespace mqb::sqlx {

namespace {

std::string fingerprint_of(std::string_view text) { return broker::hex_of(content_id(text).data()); }

}  // namespace

table_watch::table_watch(const support::checkpoint_context& context, const config& settings) : settings_(settings) {
    if (!settings.cursor_id || context.directory.empty()) return;
    const std::string key = sdk::join(settings.table, ':', *settings.cursor_id);
    auto file = std::make_unique<support::checkpoint_file>(context.directory + "/tables.json", key);
    record_.emplace(context, key, std::move(file), support::checkpoint_source{"sqlx:" + settings.table});
}

void table_watch::open(connection& database, std::string table, std::string cursor) {
    if (record_ && database_ == nullptr) {
        std::istringstream(record_->load().value_or("")) >> saved_.generation >> saved_.number >> saved_.layout >> saved_.content;
        known_ = saved_;
    }
    database_ = &database;
    table_ = std::move(table);
    cursor_ = std::move(cursor);
}

void table_watch::save() {
    if (!record_ || known_ == saved_) return;
    record_->save(sdk::join(known_.generation, ' ', known_.number, ' ', known_.layout, ' ', known_.content));
    saved_ = known_;
}

void table_watch::remove_saved() const {
    if (record_) record_->handle({sdk::checkpoint_action::reset, {}, {}});
}

// The first column identifies the table, and the second the server.
std::string table_watch::generation() const {
    const std::string_view name = settings_.table;
    const std::size_t dot = name.find('.');
    statement query = database_->sql();
    switch (database_->language) {
        case dialect::postgres:
            query << "SELECT oid || '/' || relfilenode, pg_postmaster_start_time() FROM pg_class WHERE oid = to_regclass("
                  << value{type::text, table_} << ")";
            break;
        case dialect::mariadb:
            // The creation time has whole seconds, so a new table gets a new generation each time.
            query << "SELECT CONCAT(create_time, IF(create_time BETWEEN NOW() - INTERVAL 1 SECOND AND NOW(), NOW(6), '')), @@server_id "
                     "FROM information_schema.tables WHERE table_name = "
                  << value{type::text, name.substr(dot + 1)};
            if (dot == std::string_view::npos)
                query << " AND table_schema = DATABASE()";
            else
                query << " AND table_schema = " << value{type::text, name.substr(0, dot)};
            break;
        case dialect::sqlite: query << "SELECT schema_version, file FROM pragma_schema_version, pragma_database_list WHERE name = 'main'";
    }
    const text_rows found = database_->rows(query);
    if (found.empty()) return fingerprint_of("");
    // A cursor that is saved beside the rows follows them to any server.
    if (is_checkpoint_in_source(settings_)) return fingerprint_of(found[0][0]);
    std::string server = found[0][1];
    struct stat file {};
    if (database_->language == dialect::sqlite && ::stat(server.c_str(), &file) == 0) server = std::to_string(file.st_ino);
    return fingerprint_of(sdk::join(found[0][0], ' ', server));
}

table_watch::observation table_watch::observe_row(statement condition) const {
    condition.sql.insert(0, sdk::join("SELECT t.", cursor_, ", t.* FROM ", table_, " t WHERE t.", cursor_));
    observation seen;
    database_->query(condition, [&](columns names, values row) {
        std::string layout;
        for (const column& field : names) layout += sdk::join(field.name, '\n');
        seen.number = row.front().data;
        seen.layout = fingerprint_of(layout);
        seen.content = fingerprint_of(row_encoder().encode(names, row));
    });
    return seen;
}

// The row is read before the generation, so that a row of a new table is never remembered with the old generation.
bool table_watch::was_replaced() {
    observation present = observe_row(database_->sql(sdk::join(" IS NOT NULL ORDER BY t.", cursor_, " DESC LIMIT 1")));
    present.generation = generation();
    if (present.generation != known_.generation && !known_.number.empty()) {
        const observation row = observe_row(database_->sql(" = ") << value{type::integer, known_.number});
        const bool has_other_values = row.layout == known_.layout && row.content != known_.content;
        if (row.number.empty() || has_other_values) return true;
    }
    known_ = std::move(present);
    return false;
}

}  // namespace mqb::sqlx
