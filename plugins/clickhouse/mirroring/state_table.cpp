#include "state_table.hpp"

#include "json/text.hpp"
#include "mirror/record_owner.hpp"

#include <filesystem>
#include <fstream>

namespace mqb::clickhouse::mirroring {

namespace {

constexpr std::string_view state_table_name = "mqb_mirror_positions";
constexpr std::string_view version_file = "/mirror-version";

std::string_view kind_name(mirror::entry_kind kind) {
    if (kind == mirror::entry_kind::cut_over) return "cut-over";
    return kind == mirror::entry_kind::record ? "record" : "verdict";
}

[[noreturn]] void fail_state(const sdk::failure& error) { throw sdk::disconnected("the table ", state_table_name, ": ", error.what()); }

}  // namespace

state_table::state_table(const sdk::context& context, server& database)
    : database_(database), owner_(sdk::join(mirror::record_owner(context, database.settings().comparison), '/', context.path())),
      directory_(context.directory()) {}

void state_table::open() try {
    const std::optional<stored_table> table = describe_table(database_, {"", std::string(state_table_name)});
    exists_ = table.has_value();
    progress_version_ = 0;
    if (!table) {
        next_version_ = count_in(database_.select("SELECT toUnixTimestamp64Nano(now64(9))").at(0).at(0));
        return;
    }
    next_version_ = unused_version(database_, *table);
    const text_rows newest = database_.select(
        sdk::join("SELECT max(_version) FROM ", state_table_name, " WHERE kind = 'progress' AND route = ", quoted_string(owner_)));
    progress_version_ = count_in(newest.at(0).at(0));
} catch (const sdk::failure& error) { fail_state(error); }

bool state_table::has_lost_writes() const {
    std::uint64_t confirmed = 0;
    if (!directory_.empty()) std::ifstream(sdk::join(directory_, version_file)) >> confirmed;
    return confirmed > progress_version_;
}

void state_table::forget_writes() const {
    std::error_code ignored;
    std::filesystem::remove(sdk::join(directory_, version_file), ignored);
}

std::vector<std::string> state_table::contents_where(const std::string& condition) try {
    if (!exists_) return {};
    text_rows rows = database_.select(sdk::join("SELECT content FROM ", state_table_name, " FINAL WHERE ", condition));
    std::vector<std::string> contents;
    contents.reserve(rows.size());
    for (std::vector<std::string>& row : rows) contents.push_back(std::move(row.at(0)));
    return contents;
} catch (const sdk::failure& error) { fail_state(error); }

std::string state_table::row_of(std::string_view kind, std::string_view key, std::string_view target, std::string_view content) {
    std::string cells;
    for (const std::string_view cell : {std::string_view(owner_), kind, key, target, content}) add_to_list(cells, json::string_of(cell));
    ++next_version_;
    return sdk::join('[', cells, ',', next_version_, content.empty() ? ",1]\n" : ",0]\n");
}

void state_table::write(const std::string& rows) try {
    if (!exists_) {
        const std::vector<new_column> columns = {
            {"route", "String"}, {"kind", "String"}, {"id", "String"}, {"target", "String"}, {"content", "String"}};
        database_.execute(creation_of({"", std::string(state_table_name)}, columns, {"kind", "route", "id"}));
        exists_ = true;
    }
    database_.insert(sdk::join("INSERT INTO ", state_table_name, " FORMAT JSONCompactEachRow\n", rows));
} catch (const sdk::failure& error) { fail_state(error); }

std::vector<std::string> state_table::load(mirror::entry_kind kind) {
    return contents_where(sdk::join("kind = '", kind_name(kind), "' AND route = ", quoted_string(owner_)));
}

void state_table::save(mirror::entry_kind kind, const std::string& key, const std::string& json) {
    if (kind == mirror::entry_kind::verdict) open();  // another process gives these rows versions too
    const bool is_record = kind == mirror::entry_kind::record && !json.empty();
    write(row_of(kind_name(kind), key, is_record ? mirror::decode_record(json).target : "", json));
}

void state_table::erase(mirror::entry_kind kind, const std::string& key) { save(kind, key, {}); }

std::vector<table_progress> state_table::load_progress(std::string_view target) {
    const std::vector<std::string> contents =
        contents_where(sdk::join("kind = 'progress'", target.empty() ? "" : " AND target = " + quoted_string(target)));
    std::vector<table_progress> tables(contents.size());
    std::ranges::transform(contents, tables.begin(), decode_progress);
    return tables;
}

// The file needs no sync, because an older number only misses a loss.
void state_table::save_progress(const std::vector<const table_progress*>& tables) {
    if (tables.empty()) return;
    std::string rows;
    for (const table_progress* const table : tables)
        rows += row_of("progress", mirror::key_of(table->schema, table->table) + table->target, table->target, encode_progress(*table));
    write(rows);
    progress_version_ = next_version_;
    if (directory_.empty()) return;
    std::error_code ignored;
    std::filesystem::create_directories(directory_, ignored);
    std::ofstream(sdk::join(directory_, version_file)) << progress_version_;
}

std::string state_table::rival_of(const table_progress& progress) {
    for (const table_progress& other : load_progress(progress.target)) {
        if (!other.has_table || (other.route == progress.route && other.schema == progress.schema && other.table == progress.table))
            continue;
        return sdk::join("the table ", progress.target, " is also filled from ", other.schema, '.', other.table, " by ", other.route,
                         "; give each source its own table, or after a rename delete the rows with this target in ", state_table_name);
    }
    return {};
}

mirror::repair_policy repair_policy_of(const config& settings) {
    mirror::repair_policy policy;
    policy.repairs = settings.repair;
    policy.saves_rows = settings.save_rows;
    policy.other_writers = settings.other_writers.value_or(std::vector<std::string>());
    policy.ignores_deletes = settings.ignores_deletes();
    policy.archives = settings.ignores_truncates() || settings.on_partition_drop == mirror::partition_policy::keep;
    policy.drops_tables = settings.drop_tables;
    policy.reset_advice =
        sdk::join("stop the route, rename the table, and delete the rows with its name as `target` in ", state_table_name);
    policy.resume_advice = sdk::join("delete the route's row of the kind 'cut-over' in ", state_table_name);
    return policy;
}

}  // namespace mqb::clickhouse::mirroring
