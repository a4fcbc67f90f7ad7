// `state list`. It opens no store, so it works beside a running host.
#include "host/server/exit_code.hpp"
#include "host/server/fleet/registry.hpp"
#include "host/state/letter_archive.hpp"
#include "host/state/route_file_copy.hpp"
#include "host/state/waiting_archive.hpp"
#include "host/tools/state/actions.hpp"
#include "host/tools/state/parked_files.hpp"

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <iostream>

namespace mqb::host::state_tools {

namespace {

struct state_row {
    std::string route;
    std::string kind;
    std::string condition;
    std::string location;
    std::optional<std::uint64_t> bytes = {};
    std::optional<std::uint64_t> entries = {};
};

std::uint64_t size_of_files(const std::vector<std::filesystem::path>& files) {
    std::uint64_t total = 0;
    for (const std::filesystem::path& file : files) {
        std::error_code removed;
        const std::uintmax_t size = std::filesystem::file_size(file, removed);
        if (!removed) total += size;
    }
    return total;
}

class state_survey {
public:
    explicit state_survey(const workspace& site) : site_(site), record_(site.local.read_record().value_or(state_record{})) {}

    std::vector<state_row> collect() {
        if (site_.server) add_server();
        for (const config::planned_route& route : site_.loaded.routes)
            for (const config::state_item& item : route.inventory) add_item(route.definition.name, item);
        for (const auto& [route, paths] : record_.paths)
            for (const std::string& path : paths)
                if (site_.find_route(route) == nullptr && path_has_state(path)) add_path(route, "file", "no_route", path);
        for (const auto& [route, folder] : site_.route_folders())
            if (!tables_.contains(state::route_files_table(route)))
                rows_.push_back({route, "checkpoints", condition_of(route), folder.string(), size_of_files(files_below(folder))});
        if (std::filesystem::exists(site_.letters_file())) add_letters({site_.letters_file()}, site_.letters_file().string());
        add_waiting({site_.letters_file()}, site_.letters_file().string());
        std::ranges::stable_sort(rows_, {}, &state_row::route);
        return rows_;
    }

private:
    [[nodiscard]] std::string condition_of(const std::string& route) const {
        return site_.find_route(route) != nullptr ? "ok" : "no_route";
    }

    void add_server() {
        const std::vector<state::server_table> tables = site_.server->tables("").value();
        const std::string files = state::route_files_table("");
        const auto stores = site_.stores();
        for (const state::server_table& table : tables) {
            tables_[table.name] = table;
            if (table.name.starts_with("store/") && !stores.contains(table.name))
                rows_.push_back({"", "store", "no_route", "state:" + table.name, table.bytes, table.entries});
            if (table.name.starts_with(parked_route_prefix) || table.name.starts_with(parked_path_prefix))
                rows_.push_back({"", "file", "parked", "state:" + table.name, table.bytes});
            if (!table.name.starts_with(files)) continue;
            const std::string route = table.name.substr(files.size());
            rows_.push_back({route, "checkpoints", condition_of(route), "state:" + table.name, table.bytes});
        }
        if (!record_.deployment.empty() && !site_.active.read_record())
            rows_.push_back({"", "deployment", "vanished", site_.server->address()});
        add_letters({site_.letters_file(), site_.server}, "state:letters");
        add_waiting({{}, site_.server}, "state:waiting");
        const pause_orders orders = read_pause_orders(*site_.server).value();
        for (const auto& [route, order] : orders)
            if (order.is_pause()) rows_.push_back({route, "pause", condition_of(route), "state:pauses"});
    }

    void add_item(const std::string& route, const config::state_item& item) {
        if (item.kind == config::state_kind::position) return;  // it is among the route's checkpoints
        const char* const kind = item.store ? "store" : "file";
        const std::string& path = item.local_path;
        if (path.empty()) {
            rows_.push_back({route, kind, "external", item.path});
        } else if (item.store && site_.server) {
            const state::server_table& table = tables_[item.server_table];
            rows_.push_back({route, kind, table.entries == 0 ? "empty" : "ok", "state:" + item.server_table, table.bytes, table.entries});
            if (record_.is_unmoved(route, path)) add_path(route, kind, "not_moved", path);
        } else if (path_has_state(path)) {
            add_path(route, kind, "ok", path);
        } else {
            add_path(route, kind, record_.has(route, path) ? "vanished" : "empty", path);
        }
    }

    void add_path(const std::string& route, const char* kind, const char* condition, const std::string& path) {
        rows_.push_back({route, kind, condition, std::filesystem::absolute(path).string(), size_of_files(files_of_option(path))});
    }

    void add_letters(const state::letter_location& location, const std::string& name) {
        state::letter_archive archive = location.open().value();
        const std::vector<state::letter_archive::usage> usages = archive.usage_by_route().value();
        for (const state::letter_archive::usage& usage : usages) {
            const std::string condition = location.server == site_.server ? condition_of(usage.route) : "not_moved";
            if (usage.letters != 0) rows_.push_back({usage.route, "dead_letters", condition, name, usage.bytes, usage.letters});
        }
    }

    // On a full disk, only the dead letters can be read.
    void add_waiting(const state::letter_location& location, const std::string& name) {
        const auto usages = state::waiting_archive{location}.usage_by_route();
        if (!usages) return site_.warn("waiting messages are not listed: " + usages.error().text);
        for (const state::waiting_usage& usage : *usages) {
            const std::string condition = location.server == site_.server ? condition_of(usage.route) : "not_moved";
            rows_.push_back({usage.route, "waiting", condition, name, usage.bytes, usage.count});
        }
    }

    const workspace& site_;
    const state_record record_;
    std::map<std::string, state::server_table> tables_;
    std::vector<state_row> rows_;
};

void print_state_json(const workspace& site, const std::vector<state_row>& rows) {
    const auto count = [](const std::optional<std::uint64_t>& known) { return known ? boost::json::value(*known) : boost::json::value(); };
    boost::json::object root;
    boost::json::array& items = root["state"].emplace_array();
    for (const state_row& row : rows) {
        boost::json::object fields;
        fields["route"] = row.route.empty() ? boost::json::value() : boost::json::value(row.route);
        fields["kind"] = row.kind;
        fields["status"] = row.condition;
        fields["entries"] = count(row.entries);
        fields["bytes"] = count(row.bytes);
        fields["location"] = site.secrets.clean(row.location);
        items.emplace_back(std::move(fields));
    }
    std::cout << boost::json::serialize(root) << '\n';
}

void print_state_table(const workspace& site, const std::vector<state_row>& rows) {
    if (rows.empty()) return site.print("these routes have no state");
    const auto count = [](const std::optional<std::uint64_t>& known) { return known ? std::to_string(*known) : std::string{"-"}; };
    std::size_t width = 5;
    for (const state_row& row : rows) width = std::max(width, row.route.size());
    const auto print_row = [&](const state_row& row, const std::string& entries, const std::string& bytes) {
        site.print(fmt::format("{:<{}}  {:<12}  {:<9}  {:>9}  {:>12}  {}", row.route, width, row.kind, row.condition, entries, bytes,
                               row.location));
    };
    print_row({"ROUTE", "KIND", "STATUS", "LOCATION"}, "ENTRIES", "BYTES");
    for (const state_row& row : rows) print_row(row, count(row.entries), count(row.bytes));
}

}  // namespace

int list_state(workspace& site) {
    if (!site.server && !std::filesystem::exists(site.local.directory))
        site.warn(site.local.directory.string() + " does not exist; if the host uses another state directory, pass --state-dir");
    if (!site.server && !site.local.read_record().value_or(state_record{}).deployment.empty())
        site.warn(R"(the state is on a state server; set "state" or --state-url)");
    const std::vector<state_row> rows = state_survey(site).collect();
    if (site.options.json)
        print_state_json(site, rows);
    else
        print_state_table(site, rows);
    site.require_finished();
    const auto is_problem = [](const state_row& row) { return row.condition == "vanished" || row.condition == "not_moved"; };
    return std::ranges::any_of(rows, is_problem) ? exit_failed : exit_done;
}

}  // namespace mqb::host::state_tools
