#include "host/tools/upgrade/upgrader.hpp"

#include "host/config/document.hpp"
#include "host/config/dotenv.hpp"
#include "host/config/route_sources.hpp"
#include "host/tools/upgrade/resolved_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace mqb::host::upgrade {

namespace {

void collect_variables(const config::node& value, std::set<config::position>& positions) {
    if (mentions_variable(value.text)) positions.insert(value.at);
    for (const config::node_ptr& item : value.items) collect_variables(*item, positions);
    for (const config::entry& member : value.entries) collect_variables(*member.value, positions);
}

config::environment current_overrides() {
    config::environment variables = config::process_environment();
    config::findings reported_by_loader;
    config::read_dotenv_file(".env", variables, reported_by_loader);
    std::erase_if(variables, [](const auto& variable) { return !variable.first.starts_with("MQB__") || variable.second.empty(); });
    return variables;
}

// The loader ignores an empty override.
config::environment switched_off(config::environment overrides) {
    for (auto& variable : overrides) variable.second.clear();
    return overrides;
}

bool needs_upgrade(const source_file& file) {
    const config::entry* const edition = file.values->find("edition");
    return !file.values->entries.empty() && (edition == nullptr || edition->value->text != "2");
}

std::optional<source_file> read_tests_beside(const std::string& name) {
    for (const char* const extension : {".test.yaml", ".test.yml", ".test.json"}) {
        const std::filesystem::path path = std::filesystem::path{name}.replace_extension(extension);
        std::error_code unknown;
        if (!std::filesystem::exists(path, unknown)) continue;
        config::findings found;
        source_file file = read_source(path.string(), found);
        for (const config::finding& problem : found.sorted())
            if (problem.how == config::severity::error) throw refusal(problem.line());
        return file;
    }
    return std::nullopt;
}

// The loader tells routes apart by the position of their names, or by that of the root.
bool is_listed_route(const std::vector<config::position>& positions, const element& route, std::uint32_t source) {
    return std::ranges::any_of(positions,
                               [&](config::position at) { return at.source == source && (route.path.empty() || at == route.at); });
}

}  // namespace

upgrader::upgrader(const std::vector<std::string>& names, plugin_options plugins)
    : plugins_(std::move(plugins)), overrides_(current_overrides()) {
    std::set<config::position> variables;
    for (const std::string& name : config::list_route_files(names, found_)) {
        const source_file& file = files_.emplace_back(read_source(name, found_));
        if (file.values) collect_variables(*file.values, variables);
    }
    notes_.is_variable = [variables](config::position at) { return at.line == 0 || variables.contains(at); };
    original_ = load({}, &notes_);
}

loaded_routes upgrader::load(const config::environment& variables, config::upgrade_notes* notes) const {
    load_options options;
    options.earlier = found_;
    options.upgrade = notes;
    for (const source_file& file : files_) options.texts.emplace_back(file.name, file.new_text);
    return load_routes_with({}, plugins_, options, {variables});
}

std::vector<source_file> upgrader::run() {
    if (std::ranges::none_of(files_, needs_upgrade)) return {};
    // An override hides the value in the file, and the pins that the file needs without it.
    const loaded_routes without_overrides = overrides_.empty() ? loaded_routes{} : load(switched_off(overrides_), &notes_);
    for (const config::planned_route& route : original_.routes) route_paths_[route.definition.name] = "routes." + route.definition.name;
    for (source_file& file : files_) {
        if (!needs_upgrade(file)) continue;
        route_draft draft{file};
        edit(draft, found_.source(file.name));
        file.new_text = draft.print();
    }
    for (source_file& file : files_) edit_tests(file);
    verify(original_, new_overrides());
    if (!overrides_.empty() && !without_overrides.found.has_errors()) verify(without_overrides, switched_off(overrides_));
    for (const config::finding& warning : original_.found.sorted())
        if (warning.code == config::finding_code::unused_endpoint)
            remarks_.push_back(warning.line() + "; if another file does, upgrade both together, because its defaults depend on the route");
    // A pin would override the limit of a file that was not given, and an embedding application would refuse it.
    if (!original_.set.memory_limit.value)
        remarks_.emplace_back(
            "note: once all files are edition 2, the routes share 80% of a container's memory limit; "
            "to turn that off, set memory_limit to none");

    std::vector<source_file> changed = files_;
    for (const source_file& file : files_)
        if (auto tests = read_tests_beside(file.name)) edit_tests(changed.emplace_back(std::move(*tests)));
    std::erase_if(changed, [](const source_file& file) { return file.new_text == file.text; });
    return changed;
}

void upgrader::edit(route_draft& draft, std::uint32_t source) {
    const edit_context context{draft, changes_, remarks_};
    upgrade_step_lists(context, original_.types);
    upgrade_components(context, notes_.components);
    for (element* const route : draft.routes()) {
        const std::string name = route->path.empty() ? "route" : route->key;
        route_paths_[name] = route->path;
        const auto plan = std::ranges::find_if(original_.routes, [&](const auto& planned) { return planned.definition.name == name; });
        if (plan != original_.routes.end()) upgrade_route(context, *route, *plan, is_listed_route(notes_.unordered_routes, *route, source));
    }
    upgrade_top_level(context);
}

// A test can name a route of another file, so this waits until all files are edited.
void upgrader::edit_tests(source_file& file) const {
    if (file.values->find("tests") == nullptr) return;
    source_file edited = file;
    edited.text = file.new_text;
    config::findings found;
    edited.values = config::read_document(file.name, edited.text, found);
    if (!edited.values) return;  // verify() reports it
    route_draft draft{edited};
    element* const tests = draft.root().find("tests");
    if (tests == nullptr || !upgrade_test_paths(*tests, route_paths_, changes_)) return;
    file.new_text = draft.print();
    if (!config::read_document(file.name, file.new_text, found)) throw refusal(file.name + ": the paths in its tests cannot be edited");
}

config::environment upgrader::new_overrides() {
    for (const config::component_upgrade& component : notes_.components)
        for (const config::respelled_option& option : component.options)
            if (option.at.line == 0) changes_.add(option.path, {option.key.empty() ? "" : '.' + option.key, option.unit, option.value});
    config::environment variables = switched_off(overrides_);
    for (const auto& [name, value] : overrides_) {
        const override_variable successor = changes_.new_override({name, value});
        if (successor.name.empty()) {
            remarks_.push_back(name + ": remove this override, which has no effect");
            continue;
        }
        variables[successor.name] = successor.value;
        if (successor.value != value)
            remarks_.push_back(fmt::format("{}: replace this override with {}={}", name, successor.name, successor.value));
        else if (successor.name != name)
            remarks_.push_back(fmt::format("{}: rename this override to {}", name, successor.name));
    }
    return variables;
}

void upgrader::verify(const loaded_routes& before, const config::environment& variables) {
    const loaded_routes upgraded = load(variables, nullptr);
    for (const config::finding& problem : upgraded.found.sorted())
        if (problem.how == config::severity::error)
            throw refusal(fmt::format("{}: would be invalid in edition 2: {}{}{}", problem.file, problem.path,
                                      problem.path.empty() ? "" : ": ", problem.text));
    for (const config::planned_route& route : upgraded.routes)
        if (route.is_enabled && !route.broken.empty())
            throw refusal(fmt::format("the route {} would fail in edition 2: {}", route.definition.name, route.broken));
    if (const auto moved = first_difference(resolved_options(before, identities::all), resolved_options(upgraded, identities::all)))
        remarks_.push_back("warning: " + *moved +
                           " changes, because steps are renumbered. Stores keep their content, but a third-party "
                           "plugin in such a step starts with an empty directory");
    const auto difference = first_difference(resolved_options(before), resolved_options(upgraded));
    if (!difference) return;
    std::string text = *difference + " of `explain --resolved` would change in edition 2";
    if (difference->ends_with(".identity"))
        text +=
            ", so that plugin would lose any state in its directory. To accept that, first remove the steps without effect and any "
            "\"config\" wrapper, and replace \"middlewares\" in routes that also have \"steps\"";
    throw refusal(text);
}

}  // namespace mqb::host::upgrade
