// `state backup` and `state restore`.
#include "core/wall_time.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/fleet/registry.hpp"
#include "host/server/state/step_record.hpp"
#include "host/state/letter_transaction.hpp"
#include "host/tools/state/actions.hpp"
#include "host/tools/state/backup_file.hpp"
#include "host/tools/state/entry_table.hpp"
#include "host/tools/state/file_blocks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <fstream>

namespace mqb::host::state_tools {

namespace {

// These describe running processes.
bool is_transient_table(std::string_view table) {
    return table == state::fence_table || table == host_table || table == state::letter_layout::claims;
}

// The keys of the `path` sections that these routes can have.
std::set<std::string> section_paths(const workspace& site) {
    std::set<std::string> paths{std::string{}};
    for (const config::planned_route& route : site.loaded.routes)
        for (const config::state_item& item : route.inventory)
            if (item.kind == config::state_kind::file) paths.insert(item.local_path);
    return paths;
}

std::string section_root(const workspace& site, const std::string& path) { return path.empty() ? site.local.directory.string() : path; }

// The state directory can also be the working directory, so only known entries count.
std::vector<std::filesystem::path> section_files(const workspace& site, const std::string& path) {
    if (!path.empty()) return files_of_option(path);
    std::vector<std::filesystem::path> files = files_below(site.local.directory / "instances");
    std::ranges::copy(files_below(site.local.directory / state::route_origins_folder), std::back_inserter(files));
    for (const char* const name :
         {"letters.db", "letters.db-wal", "letters.last", "letters.writes", "readers.json", state_record_note, step_record_note})
        if (std::filesystem::exists(site.local.directory / name)) files.push_back(site.local.directory / name);
    return files;
}

void back_up_entry(backup_writer& backup, const state::server_entry& entry) {
    const std::uint64_t now = core::wall_time_ns();
    const std::uint64_t expiry = entry.expires_in_ns == 0 ? 0 : now + std::min<std::uint64_t>(entry.expires_in_ns, UINT64_MAX - now);
    backup.add(record_kind::entry, entry.key, entry.value, expiry);
}

void back_up_server(backup_writer& backup, state::state_server& server) {
    backup.add(record_kind::deployment, server.deployment());
    std::string section;
    std::exception_ptr failure;  // it must not pass through the plugin
    const core::result<void> outcome = server.snapshot("", [&](std::string_view table, const state::server_entry& entry) {
        if (is_transient_table(table)) return true;
        try {
            if (table != section) backup.add(record_kind::table, table);
            section = table;
            back_up_entry(backup, entry);
        } catch (const std::exception&) { failure = std::current_exception(); }
        return !failure;
    });
    if (failure) std::rethrow_exception(failure);
    outcome.value();
    if (section.empty())
        throw checkpoint_error(fmt::format(R"(the deployment "{}" has no state on {})", server.deployment(), server.address()));
}

// With a server, what is missing here may be on another host's disk, so it gets no section that a restore would empty.
void back_up_disk(backup_writer& backup, workspace& site) {
    if (const auto marked = site.origins().mark_earlier_routes(); !marked)
        site.warn(marked.error().text + "; the backup may not show which routes an earlier release has run");
    const auto add_block = [&](const std::string& suffix, std::string_view block) { backup.add(record_kind::block, suffix, block); };
    for (const std::string& path : section_paths(site)) {
        const std::vector<std::filesystem::path> files = section_files(site, path);
        if (site.server && files.empty()) continue;
        backup.add(record_kind::path, path);
        for (const std::filesystem::path& file : files) read_blocks(section_root(site, path), file.string(), add_block);
    }
    for (const auto& [name, item] : site.stores()) {
        entry_table table{site.store_host, *item};
        entry_page page = table.read();
        if (site.server && page.empty()) continue;
        backup.add(record_kind::store, name, {}, path_has_state(item->local_path) ? 1U : 0U);
        for (; !page.empty(); page = table.read(page.back().key)) {
            for (const state::server_entry& entry : page) back_up_entry(backup, entry);
            if (page.back().key.empty()) break;  // it is the only key, and a scan after it would start again
        }
    }
}

// Empty if the backup has the item.
std::string omission_of(const config::state_item& item, const std::string& lock_problem) {
    if (item.kind == config::state_kind::external_store) return "back it up with its own server";
    if (!item.is_local) return {};
    if (!lock_problem.empty() || item.kind == config::state_kind::position) return lock_problem;
    if (item.local_path.empty()) return item.text + "; copy that file together with the input";
    return files_of_option(item.local_path).empty() ? "there is no state in " + std::filesystem::absolute(item.local_path).string() : "";
}

// Returns a place that has state which the backup would replace, or an empty string.
std::string check_sections(backup_reader backup, workspace& site) {
    const auto stores = site.stores();
    const std::set<std::string> paths = section_paths(site);
    std::string occupied;
    bool is_of_server = false;
    while (const std::optional<backup_record> record = backup.next()) {
        const std::string& key = record->key;
        const bool is_store = record->kind == record_kind::store;
        const bool is_path = record->kind == record_kind::path;
        if ((is_store && !stores.contains(key)) || (is_path && !paths.contains(key)))
            throw checkpoint_error(fmt::format(R"(no route uses "{}"; pass the route files from which the backup was made)", key),
                                   exit_bad_input);
        if (is_store && !entry_table(site.store_host, *stores.at(key)).read().empty()) occupied = key;
        if (is_path && !section_files(site, key).empty()) occupied = section_root(site, key);
        if (record->kind == record_kind::deployment || record->kind == record_kind::table) is_of_server = true;
    }
    if (is_of_server && !site.server)
        throw checkpoint_error(R"(the backup is of a state server; set "state" or --state-url)", exit_bad_input);
    if (!site.server) return occupied;
    if (!is_of_server)
        throw checkpoint_error(R"(the backup is of a state directory; restore it without "state", and then move it)", exit_bad_input);
    const std::vector<state::server_table> tables = site.server->tables("").value();
    for (const state::server_table& table : tables)
        if (!is_transient_table(table.name)) occupied = "the deployment " + site.server->deployment();
    return occupied;
}

void clear_deployment(state::state_server& server) {
    const std::vector<state::server_table> tables = server.tables("").value();
    for (const state::server_table& table : tables) {
        if (is_transient_table(table.name)) continue;
        std::vector<state::server_operation> operations;
        operations.push_back({state::server_verb::clear, table.name});
        if (table.name == state_notes_table) operations.push_back({state::server_verb::put, table.name, unfinished_note, "restore"});
        server.transact(std::move(operations)).value();
    }
}

// This and restore_blocks return the record that begins the next section.
std::optional<backup_record> restore_entries(backup_reader& backup, entry_table& table) {
    constexpr std::size_t max_entries = 4096;
    constexpr std::size_t max_bytes = 4U << 20U;
    entry_page page;
    std::size_t bytes = 0;
    std::optional<backup_record> record = backup.next();
    for (; record && record->kind == record_kind::entry; record = backup.next()) {
        const std::uint64_t now = core::wall_time_ns();
        if (record->number != 0 && record->number <= now) continue;
        const std::uint64_t lifetime = record->number == 0 ? 0 : record->number - now;
        bytes += record->value.size();
        page.push_back({std::move(record->key), std::move(record->value), 0, lifetime});
        if (page.size() < max_entries && bytes < max_bytes) continue;
        table.put(page);
        page.clear();
        bytes = 0;
    }
    table.put(page);
    return record;
}

std::optional<backup_record> restore_blocks(backup_reader& backup, const std::string& root) {
    std::optional<backup_record> record = backup.next();
    for (; record && record->kind == record_kind::block; record = backup.next()) append_block(root + record->key, record->value);
    sync_file_system(root);
    return record;
}

std::optional<backup_record> restore_section(backup_reader& backup, const backup_record& section, workspace& site) {
    if (section.kind == record_kind::path) {
        for (const std::filesystem::path& file : section_files(site, section.key)) std::filesystem::remove(file);
        // A route whose folder remained without its mark would count as one of an earlier release.
        if (section.key.empty()) std::filesystem::remove_all(site.local.directory / "instances");
        return restore_blocks(backup, section_root(site, section.key));
    }
    if (section.kind == record_kind::table) {
        entry_table table{*site.server, section.key};
        return restore_entries(backup, table);
    }
    if (section.kind == record_kind::store) {
        entry_table table{site.store_host, *site.stores().at(section.key)};
        if (section.number != 0) table.connect();
        table.clear();
        return restore_entries(backup, table);
    }
    clear_deployment(*site.server);
    return backup.next();
}

}  // namespace

void back_up_state(workspace& site) {
    const std::string& path = site.options.backup;
    if (std::filesystem::exists(path)) throw checkpoint_error(path + " exists; choose another name", exit_bad_input);
    if (!site.server) site.require_directory();
    std::string lock_problem = "this machine has no state directory";
    if (std::filesystem::exists(site.local.directory)) lock_problem = site.try_lock();
    if (!site.server && !lock_problem.empty()) throw checkpoint_error(lock_problem);
    site.require_finished();
    if (!site.server && site.local.read_record().value_or(state_record{}).is_moved)
        throw checkpoint_error(R"(the state has been moved to a state server; set "state" or --state-url)", exit_bad_input);

    backup_writer backup{path};
    if (site.server) back_up_server(backup, *site.server);
    if (lock_problem.empty()) back_up_disk(backup, site);
    backup.finish();
    for (const config::planned_route& route : site.loaded.routes)
        for (const config::state_item& item : route.inventory)
            if (const std::string reason = omission_of(item, lock_problem); !reason.empty())
                site.warn(fmt::format("{} is not in the backup: {}", item.path, reason));
    site.print("wrote " + path);
}

void restore_state(workspace& site) {
    const std::string& path = site.options.backup;
    std::ifstream stream;
    if (std::filesystem::is_regular_file(path)) stream.open(path, std::ios::binary);
    if (!stream.is_open()) throw checkpoint_error(path + " is not a readable file", exit_bad_input);
    backup_reader{stream}.verify();
    site.lock();
    const std::string occupied = check_sections(backup_reader{stream}, site);
    if (!occupied.empty() && !site.options.force && site.unfinished() != "restore")
        throw checkpoint_error(occupied + " has state already; --force replaces it, and its positions and dead letters are lost");

    site.begin_change("restore");
    backup_reader backup{stream};
    std::optional<backup_record> section = backup.next();
    while (section) section = restore_section(backup, *section, site);
    site.end_change();
    site.print("restored " + path);
}

}  // namespace mqb::host::state_tools
