#include "host/config/replicas.hpp"

#include "core/schema/component_traits.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <filesystem>

namespace mqb::config {

namespace {

std::uint32_t read_replica_count(const node& value, position at, const std::string& path, findings& found) {
    const std::uint32_t count = base::parse_integer<std::uint32_t>(value.text).value_or(0);
    if (count == 0) found.error(at, path, "must be the number of hosts, at least 1");
    return count;
}

std::string as_directory_prefix(const std::string& path) { return std::filesystem::path{path + '/'}.lexically_normal().string(); }

std::vector<std::string> read_permanent_paths(const entry& option, const std::string& path, findings& found) {
    const auto is_absolute = [](const node_ptr& item) { return item->text.starts_with('/'); };
    if (option.value->what != shape::list || !std::ranges::all_of(option.value->items, is_absolute))
        found.error(option.at, path, "must be a list of absolute paths");
    std::vector<std::string> prefixes;
    prefixes.reserve(option.value->items.size());
    for (const node_ptr& item : option.value->items) prefixes.push_back(as_directory_prefix(item->text));
    return prefixes;
}

// A position that no option locates is beside its source.
std::string file_of_state_item(const state_item& item, const planned_route& route) {
    if (!item.local_path.empty()) return item.local_path;
    for (const reader_position& reader : route.positions)
        if (item.path.starts_with(reader.path + '.')) return reader.source;
    return {};
}

bool is_lost_with_host(const state_item& item, const planned_route& route, const replica_setting& replicas) {
    if (!item.is_local || !replicas.permanent_paths) return false;
    const std::string file = as_directory_prefix(file_of_state_item(item, route));
    return std::ranges::none_of(*replicas.permanent_paths, [&](const std::string& prefix) { return file.starts_with(prefix); });
}

replica_setting read_replica_setting(const service_setting& given, findings& found) {
    replica_setting replicas;
    if (given.value->what != shape::map)
        replicas.count = read_replica_count(*given.value, given.where.at, given.where.path, found);
    else if (given.value->find("count") == nullptr)
        found.error(given.where.at, given.where.path, R"(needs "count", the number of hosts)");
    for (const entry& option : given.value->entries) {
        const std::string path = joined(given.where.path, option.key);
        if (option.key == "count")
            replicas.count = read_replica_count(*option.value, option.at, path, found);
        else if (option.key == "permanent_paths")
            replicas.permanent_paths = read_permanent_paths(option, path, found);
        else if (option.key != "on_conflict")
            found.error(option.at, path, "unknown key; expected count, on_conflict or permanent_paths");
        else if (option.value->text == "warn")
            replicas.only_warns = true;
        else if (option.value->text != "fail")
            found.error(option.at, path, "expected fail or warn");
    }
    return replicas;
}

class replica_checker {
public:
    replica_checker(const route_shape& route, const known_types& types, findings& found) : route_(route), types_(types), found_(found) {}

    void check_reader(const reader_position& reader) {
        if (!route_.is_replicated() || !reader.has_one_reader || reader.name.empty()) return;
        report(reader.at, reader.path, "replicas cannot divide the messages of this input; set exclusive: true on the route");
        reported_readers_.push_back(reader.path + '.');
    }

    void check_item(const state_item& item) {
        const auto contains_item = [&](const std::string& reader) { return (item.path + '.').starts_with(reader); };
        if (route_.replicas.count < 2 || !item.is_local || std::ranges::any_of(reported_readers_, contains_item)) return;
        report(item.at, item.path, item.text + ", which replicas do not share; " + remedy(item.kind));
    }

    void refuse_lost_item(const state_item& item) {
        std::string fix = R"(keep it on a server, or give an absolute path on a volume in "replicas.permanent_paths")";
        if (item.kind != state_kind::file) fix = remedy(item.kind);
        found_.error(item.at, item.path, item.text + ", which is lost with its host; " + fix);
    }

    void check_steps(const core::endpoint_definition& endpoint) {
        for (const core::nested_definition& nested : endpoint.nested) check_steps(nested.endpoint);
        for (const core::middleware_definition& step : endpoint.middlewares) {
            check_step(step);
            for (const core::nested_definition& nested : step.nested) check_steps(nested.endpoint);
        }
    }

private:
    [[nodiscard]] std::string remedy(state_kind kind) const {
        if (kind == state_kind::file) return R"(keep it on a server, or set "on_conflict: warn" in "replicas" if the disks allow for that)";
        if (kind == state_kind::position && route_.is_replicated())
            return R"(set exclusive: true on the route, and name a server with "state: {url: …}" if there is none)";
        return R"(name a server with "state: {url: …}")";
    }

    void check_step(const core::middleware_definition& step) {
        const auto is_memory_store = [](const core::nested_definition& nested) {
            return nested.store && core::store_traits(nested.endpoint, *nested.store).in_memory;
        };
        const core::component_traits traits = core::step_traits(step, types_.middlewares);
        const bool is_cache = traits.enriches.has_value() && !traits.counts;
        const std::string path = joined(joined(route_.path, step.path), step.type);
        if (traits.holds_windows || traits.single_writer)
            report(route_.at, path, "replicas would each see only a part of the messages; set exclusive: true on the route");
        else if (!is_cache && std::ranges::any_of(step.nested, is_memory_store))
            report(route_.at, path,
                   "the store is in memory, which replicas do not share; use a store on a server, or set exclusive: true on the route");
    }

    void report(position at, const std::string& path, std::string text) {
        if (route_.replicas.only_warns)
            found_.warning(at, path, std::move(text));
        else
            found_.error(at, path, std::move(text));
    }

    const route_shape& route_;
    const known_types& types_;
    findings& found_;
    std::vector<std::string> reported_readers_;  // each path ends with a dot
};

}  // namespace

void declare_replicas(route_set& set, findings& found) {
    const settings given = set.all_settings();
    if (!given.replicas.value) return;
    const replica_setting replicas = read_replica_setting(given.replicas, found);
    for (route_file& file : set.files)
        for (route_shape& route : file.routes) route.replicas = replicas;
}

void check_replicas(const planned_route& route, const route_shape& written, const std::vector<route_shape>& forwarders,
                    const known_types& types, findings& found) {
    if (written.replicas.count == 0 || !route.is_enabled) return;
    replica_checker checker{written, types, found};
    for (const reader_position& reader : route.positions) checker.check_reader(reader);
    for (const state_item& item : route.inventory) {
        // Each host empties its own buffer.
        const auto reads_item = [&](const route_shape& forwarder) { return item.path.starts_with(forwarder.input.what.path + '.'); };
        const bool may_lack_forwarder = item.kind == state_kind::file && !route.has;
        if (is_lost_with_host(item, route, written.replicas))
            checker.refuse_lost_item(item);
        else if (!may_lack_forwarder && std::ranges::none_of(forwarders, reads_item))
            checker.check_item(item);
    }
    if (!written.is_replicated()) return;
    checker.check_steps(route.definition.input);
    checker.check_steps(route.definition.output);
}

void warn_of_local_dead_letters(const route_set& set, findings& found) {
    const settings given = set.all_settings();
    const auto stores_letters = [](const route_shape& route) {
        const bool may_lose_disk = route.replicas.permanent_paths.has_value() || (route.replicas.count > 1 && !route.replicas.only_warns);
        const bool is_checked = may_lose_disk && route.options.enabled;
        return is_checked && !route.dead_letters && route.definition.on_error == core::error_policy::dead_letter;
    };
    const auto has_such_route = [&](const route_file& file) { return std::ranges::any_of(file.routes, stores_letters); };
    if (given.state.value || std::ranges::none_of(set.files, has_such_route)) return;
    found.warning(given.replicas.where.at, given.replicas.where.path,
                  R"(each host keeps its own dead letters, which are lost with its disk; name a server with "state: {url: …}")");
}

}  // namespace mqb::config
