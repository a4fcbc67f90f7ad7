// `state move`: between the directory and the server, or from one route name to another.
#include "host/server/exit_code.hpp"
#include "host/server/fleet/registry.hpp"
#include "host/server/plans/position_record.hpp"
#include "host/server/state/letter_hint.hpp"
#include "host/server/state/step_record.hpp"
#include "host/state/letter_transfer.hpp"
#include "host/state/route_file_copy.hpp"
#include "host/state/waiting_transfer.hpp"
#include "host/tools/state/actions.hpp"
#include "host/tools/state/entry_table.hpp"
#include "host/tools/state/parked_files.hpp"
#include "host/tools/state/rename_check.hpp"

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::host::state_tools {

namespace {

constexpr const char* readers_note = "readers.json";

position_record readers_in(const state_notes& notes) {
    const std::string text = notes.read(readers_note);
    if (text.empty()) return {};
    return parse_position_record(text, readers_note).value();
}

template <class Map>
void rename_key(Map& map, const std::string& old_key, const std::string& new_key) {
    auto node = map.extract(old_key);
    if (!node.empty()) map[new_key] = std::move(node.mapped());
}

// The store as the route had it under its old name. None unless its table is named after the route.
std::optional<config::state_item> store_before_rename(config::state_item item, const std::string& old_name, const std::string& new_name) {
    if (!item.store) return std::nullopt;
    boost::json::value fields = boost::json::parse(item.store->endpoint.config);
    boost::json::value* const option = fields.as_object().if_contains("table");
    if (option == nullptr || !option->is_string()) return std::nullopt;
    const std::string table = option->get_string().c_str();
    constexpr std::string_view prefix = "mqb_";
    if (!table.starts_with(prefix) || !table.substr(prefix.size()).ends_with('_' + new_name)) return std::nullopt;
    const auto renamed = [&](const std::string& text) { return text.substr(0, text.size() - new_name.size()) + old_name; };
    *option = renamed(table);
    item.store->endpoint.config = boost::json::serialize(fields);
    if (!item.server_table.empty()) item.server_table = renamed(item.server_table);
    return item;
}

// A URL that names a table overrides the option `table`.
bool is_one_table(entry_table& first, entry_table& second) {
    constexpr std::uint64_t minute_ns = 60'000'000'000;
    const entry_page probe{state::server_entry{"mqbridge state move", "probe", 0, minute_ns}};
    second.put(probe);
    const bool is_seen = !first.read({}, probe.front().key).empty();
    second.remove(probe);
    return is_seen;
}

// Planning finds every conflict before anything moves. Each step writes its destination durably before it removes from its source,
// and can be repeated, so the same command completes an interrupted move.
class state_move {
public:
    state_move(workspace& site, std::string command)
        : site_(site), command_(std::move(command)), is_resumed_(site.unfinished() == command_),
          record_(site.local.read_record().value_or(state_record{})) {
        if (!is_resumed_) site.require_finished();
    }

    void to_server() {
        state::state_server& server = *site_.server;
        for (const auto& [name, item] : site_.stores()) plan_table(name, in_store(*item), on_server(name));
        std::map<std::string, std::filesystem::path> folders;
        for (const auto& [route, folder] : site_.route_folders()) {
            const std::string table = state::route_files_table(route);
            const bool is_occupied = !on_server(table)->read().empty();
            if (is_occupied && is_working_copy()) continue;
            if (is_occupied) conflict(table);
            folders[route] = folder;
        }
        position_record readers = readers_in(site_.active);
        readers.merge(readers_in(site_.local));

        move_tables();
        site_.origins().copy_to_server(!is_working_copy()).value();
        for (const auto& [route, folder] : folders) {
            state::route_file_copy(server, folder, route).upload().value();
            report("the files of " + route);
            park(parked_route_prefix + route, folder.string(), unshared_files(route, folder));
        }
        for (const auto& [name, path] : local_paths()) {
            std::vector<std::filesystem::path> files = files_of_option(path);
            // A store can share the directory of a queue, and has moved as tables.
            std::erase_if(files, [](const std::filesystem::path& file) { return file.filename().string().starts_with("store.sqlite"); });
            park(name, path, files);
        }
        const std::uint64_t letters = state::copy_letters_to_server(site_.letters_file(), server).value();
        purge_letters({site_.letters_file()}, letters);
        report_waiting(state::move_waiting({site_.letters_file()}, {{}, site_.server}).value());
        site_.active.write(readers_note, position_record_text(readers));
        record_move_to_server();
        finish();
    }

    void to_directory() {
        require_own_deployment();
        state::state_server& server = *site_.server;
        for (const auto& [name, item] : site_.stores()) plan_table(name, on_server(name), in_store(*item));
        const std::string prefix = state::route_files_table("");
        const std::vector<state::server_table> tables = server.tables(prefix).value();
        const auto folders = site_.route_folders();
        for (const state::server_table& table : tables)
            if (!is_working_copy() && folders.contains(table.name.substr(prefix.size()))) conflict(table.name);
        position_record readers = readers_in(site_.active);
        readers.merge(readers_in(site_.local));

        move_tables();
        state::route_origins origins = site_.origins();
        origins.copy_to_directory().value();
        for (const state::server_table& table : tables) {
            const std::string route = table.name.substr(prefix.size());
            state::route_file_copy(server, site_.folder_of(route), route).download().value();
            sync_file_system(site_.local.directory.string());
            on_server(table.name)->clear();
            report("the files of " + route);
        }
        unpark_all();
        const std::uint64_t letters = state::copy_letters_from_server(server, site_.letters_file()).value();
        purge_letters({site_.letters_file(), site_.server}, letters);
        report_waiting(state::move_waiting({{}, site_.server}, {site_.letters_file()}).value());
        site_.local.write(readers_note, position_record_text(readers));
        site_.active.write(readers_note, "");
        origins.remove_from_server().value();
        record_move_to_directory();
        finish();
    }

    void rename() {
        const state_tool_options& options = site_.options;
        std::map<std::string, std::string> new_names;
        position_record readers = readers_in(site_.active);
        if (readers.empty()) readers = readers_in(site_.local);
        for (const config::planned_route& route : site_.loaded.routes) {
            const std::string& name = route.definition.name;
            // The route that reads a disk buffer is named after the one that fills it.
            if (name != options.new_route && route.feeder != options.new_route) continue;
            const std::string old_name = options.old_route + name.substr(options.new_route.size());
            if (!is_resumed_) check_renamed_positions(site_, route, old_name, readers);
            plan_rename(route, old_name);
            new_names[old_name] = name;
        }
        const bool is_known = readers.contains(options.old_route);
        state_record active = site_.active.read_record().value_or(state_record{});

        move_tables();
        for (const auto& [old_name, new_name] : new_names) {
            rename_origin(old_name, new_name);
            rename_rest(old_name, new_name);
            rename_key(readers, old_name, new_name);
            rename_key(record_.paths, old_name, new_name);
            rename_key(active.paths, old_name, new_name);
            if (record_.moved_paths.erase(parked_route_prefix + old_name) != 0) record_.moved_paths.insert(parked_route_prefix + new_name);
        }
        if (is_known) site_.active.write(readers_note, position_record_text(readers));
        site_.local.write_record(record_);
        if (site_.server) site_.active.write_record(active);
        finish();
        if (!has_moved_ && !is_known && !is_resumed_)
            throw checkpoint_error(fmt::format(R"(there is no state of a route "{}"; see `mqbridge state list`)", options.old_route));
    }

private:
    using table_pointer = std::unique_ptr<entry_table>;
    struct table_move {
        std::string name;
        table_pointer source;
        table_pointer target;
    };

    [[nodiscard]] table_pointer on_server(const std::string& name) const { return std::make_unique<entry_table>(*site_.server, name); }
    [[nodiscard]] table_pointer in_store(const config::state_item& item) const {
        return std::make_unique<entry_table>(site_.store_host, item);
    }
    [[nodiscard]] bool is_working_copy() const { return record_.deployment == site_.server->deployment(); }

    // A move from the wrong place would let the host start without its state. Another address can be the same server.
    void require_own_deployment() const {
        const std::string home = read_letter_hint(site_.local.directory);
        const std::string named = letter_hint_for(site_.server.get());
        if (is_resumed_ || site_.options.force || home.empty() || home == named) return;
        if (is_working_copy() && site_.active.read_record()) return;
        throw checkpoint_error(
            fmt::format(R"(the state of {} is on {}, not on {}; correct "state", or pass --force to leave the state on that server behind)",
                        site_.local.directory.string(), home, named));
    }

    void conflict(const std::string& name) const {
        if (is_resumed_ || site_.options.force) return;
        throw checkpoint_error(name +
                               ": the destination has state already, and nothing was moved; --force replaces it, and that state is lost");
    }

    void plan_table(const std::string& name, table_pointer source, table_pointer target) {
        if (source->read().empty()) return;
        if (!target->read().empty()) conflict(name);
        tables_.push_back({name, std::move(source), std::move(target)});
    }

    // Queues, buffers and checkpoint files, by their table on the server.
    [[nodiscard]] std::map<std::string, std::string> local_paths() const {
        std::map<std::string, std::string> paths;
        for (const config::planned_route& route : site_.loaded.routes)
            for (const config::state_item& item : route.inventory)
                if (item.kind == config::state_kind::file && !item.local_path.empty())
                    paths[parked_path_prefix + item.local_path] = item.local_path;
        return paths;
    }

    // The files of a route that its upload has left out, without those that only a running process needs.
    [[nodiscard]] std::vector<std::filesystem::path> unshared_files(const std::string& route, const std::filesystem::path& folder) const {
        const table_pointer shared = on_server(state::route_files_table(route));
        std::vector<std::filesystem::path> files = files_below(folder);
        std::erase_if(files, [&](const std::filesystem::path& file) {
            const std::string name = file.lexically_relative(folder).string();
            return name.ends_with(".lock") || name.ends_with(".new") || name.ends_with("-shm") || !shared->read({}, name + '\0').empty();
        });
        return files;
    }

    // The host goes on using the originals. Only the directory that has made a copy replaces or discards it.
    void park(const std::string& name, const std::string& root, const std::vector<std::filesystem::path>& files) {
        if (files.empty()) return;
        const table_pointer table = on_server(name);
        if (!record_.moved_paths.contains(name) && !table->read().empty())
            return site_.warn(fmt::format("{} is not copied, because the server has {} of another host", root, name));
        record_.moved_paths.insert(name);
        site_.local.write_record(record_);
        park_files(*table, root, files);
        report(fmt::format("a copy of {} (files: {})", root, files.size()));
    }

    void unpark(const std::string& name, const std::string& root) {
        const table_pointer table = on_server(name);
        if (unpark_files(*table, root))
            report(root + ", as it was at the move to the server");
        else if (!record_.moved_paths.contains(name))
            return site_.warn(fmt::format("{} stays on the server, because {} has such files; move them away and repeat this", name, root));
        table->clear();
    }

    void unpark_all() {
        const std::string_view prefix = parked_route_prefix;
        const std::map<std::string, std::string> paths = local_paths();
        const std::vector<state::server_table> tables = site_.server->tables("parked/").value();
        for (const state::server_table& table : tables) {
            if (table.name.starts_with(prefix))
                unpark(table.name, site_.folder_of(table.name.substr(prefix.size())).string());
            else if (paths.contains(table.name))
                unpark(table.name, paths.at(table.name));
            else
                site_.warn(table.name + " stays on the server, because none of these routes uses it");
        }
    }

    void plan_rename(const config::planned_route& route, const std::string& old_name) {
        const std::string& name = route.definition.name;
        for (const config::state_item& item : route.inventory) {
            const std::optional<config::state_item> old = store_before_rename(item, old_name, name);
            if (!old) continue;
            const bool is_embedded = item.kind == config::state_kind::store;
            if (is_embedded && site_.server) plan_table(item.path, on_server(old->server_table), on_server(item.server_table));
            table_pointer source = in_store(*old);
            table_pointer target = in_store(item);
            if (is_embedded || !is_one_table(*source, *target)) plan_table(item.path, std::move(source), std::move(target));
        }
        const std::string files = "the files of " + old_name;
        if (site_.server) plan_table(files, on_server(state::route_files_table(old_name)), on_server(state::route_files_table(name)));
        if (site_.server) plan_table(files, on_server(parked_route_prefix + old_name), on_server(parked_route_prefix + name));
        const bool has_files = !files_below(site_.folder_of(old_name)).empty();
        if (has_files && !files_below(site_.folder_of(name)).empty()) conflict(files);
    }

    // A resumed move cannot tell moved entries from earlier ones, so the targets are emptied before the change is recorded.
    void move_tables() {
        if (!is_resumed_)
            for (const table_move& table : tables_) table.target->clear();
        site_.begin_change(command_);
        for (const table_move& table : tables_) {
            std::uint64_t count = 0;
            for (entry_page page = table.source->read(); !page.empty(); page = table.source->read(page.back().key)) {
                table.target->put(page);
                table.source->remove(page);
                count += page.size();
            }
            report(fmt::format("{} (entries: {})", table.name, count));
        }
        tables_.clear();
    }

    void rename_origin(const std::string& old_name, const std::string& new_name) {
        state::route_origins origins = site_.origins();
        if (origins.is_earlier(old_name)) {
            origins.mark({new_name}, state::route_origin::earlier_release).value();
            origins.mark({old_name}, state::route_origin::this_release).value();
        } else if (!origins.is_earlier(new_name)) {
            origins.mark({new_name}, state::route_origin::this_release).value();
        }
    }

    void rename_rest(const std::string& old_name, const std::string& new_name) {
        if (!files_below(site_.folder_of(old_name)).empty()) {
            std::filesystem::remove_all(site_.folder_of(new_name));
            std::filesystem::rename(site_.folder_of(old_name), site_.folder_of(new_name));
            report(site_.folder_of(old_name).string());
        }
        report_letters(state::rename_letters({site_.letters_file()}, old_name, new_name).value());
        report_waiting(state::rename_waiting({site_.letters_file()}, old_name, new_name).value());
        if (!site_.server) return;
        report_waiting(state::rename_waiting({{}, site_.server}, old_name, new_name).value());
        report_letters(state::rename_letters({site_.letters_file(), site_.server}, old_name, new_name).value());
        const std::string table{pause_table};
        const std::optional<state::server_entry> paused = site_.server->get(table, old_name).value();
        if (!paused || !pause_order{paused->value}.is_pause()) return;
        site_.server->put(table, new_name, paused->value).value();
        site_.server->remove(table, old_name).value();
        report("the pause of " + old_name);
    }

    void purge_letters(const state::letter_location& source, std::uint64_t count) {
        if (count == 0) return;
        state::letter_filter copied;
        copied.limit = count;
        state::letter_archive archive = source.open().value();
        archive.purge(copied).value();
        report_letters(count);
    }

    void record_move_to_server() {
        state_record shared = site_.active.read_record().value_or(state_record{});
        for (const config::planned_route& route : site_.loaded.routes)
            for (const config::state_item& item : route.inventory) {
                if (item.is_local) site_.warn(fmt::format("{} still needs this disk: {}", item.path, item.text));
                if (item.kind != config::state_kind::store) continue;
                shared.paths[route.definition.name].insert(item.local_path);
                if (!path_has_state(item.local_path)) {
                    site_.warn(fmt::format("{}: there is no store {}", item.path, std::filesystem::absolute(item.local_path).string()));
                    continue;
                }
                record_.paths[route.definition.name].erase(item.local_path);
                record_.moved_paths.insert(item.local_path);
            }
        record_.deployment = site_.server->deployment();
        record_.is_moved = true;
        write_letter_hint(site_.local.directory, site_.server.get());
        site_.active.write_record(shared);
        site_.local.write_record(record_);
    }

    void record_move_to_directory() {
        state_record record;
        record.paths = record_.paths;
        site_.local.write_record(record);
        write_letter_hint(site_.local.directory, nullptr);
        site_.active.write(state_record_note, "");
        if (const std::string steps = site_.active.read(step_record_note); !steps.empty()) site_.local.write(step_record_note, steps);
        site_.active.write(step_record_note, "");
        const std::vector<state::server_table> rest = site_.server->tables("").value();
        for (const state::server_table& table : rest) {
            if (table.name.starts_with("store/")) site_.warn(table.name + " stays on the server, because none of these routes uses it");
            if (table.name == pause_table) site_.warn(R"(pauses stay on the server; set "enabled: false" on a route that must not start)");
        }
    }

    void report_letters(std::uint64_t count) {
        if (count != 0) report(fmt::format("dead letters: {}", count));
    }

    void report_waiting(std::uint64_t count) {
        if (count != 0) report(fmt::format("waiting messages: {}", count));
    }

    void report(const std::string& text) {
        has_moved_ = true;
        site_.print("moved " + text);
    }

    void finish() const {
        site_.end_change();
        if (!has_moved_) site_.print("there was nothing to move");
    }

    workspace& site_;
    const std::string command_;
    const bool is_resumed_;
    state_record record_;  // of the directory
    std::vector<table_move> tables_;
    bool has_moved_ = false;
};

// Empty if the options make sense.
std::string mistake_in_move(const workspace& site) {
    const state_tool_options& options = site.options;
    if (!options.destination.empty()) return site.server ? "" : R"(name the server with "state" in the route file, or with --state-url)";
    if (options.old_route.empty()) return "pass --to server, --to directory, or --from-route and --to-route";
    if (site.find_route(options.old_route) != nullptr)
        return fmt::format(R"(the route "{}" still exists; rename it in the route file first)", options.old_route);
    if (site.find_route(options.new_route) == nullptr) return fmt::format(R"(there is no route "{}")", options.new_route);
    return {};
}

}  // namespace

void move_state(workspace& site) {
    const state_tool_options& options = site.options;
    if (const std::string mistake = mistake_in_move(site); !mistake.empty()) throw checkpoint_error(mistake, exit_bad_input);
    if (!site.server || options.destination == "server") site.require_directory();
    site.lock();
    if (options.destination == "server")
        state_move(site, "move --to server").to_server();
    else if (options.destination == "directory")
        state_move(site, "move --to directory").to_directory();
    else
        state_move(site, fmt::format("move --from-route {} --to-route {}", options.old_route, options.new_route)).rename();
}

}  // namespace mqb::host::state_tools
