#include "host/server/plans/separate_files.hpp"

#include "host/config/distinct_findings.hpp"
#include "host/config/document.hpp"
#include "host/config/dotenv.hpp"
#include "host/config/route_sources.hpp"
#include "host/config/settings.hpp"
#include "host/runtime/scrubber.hpp"
#include "host/server/plans/dialect_flag.hpp"
#include "host/server/plans/state_option.hpp"
#include "host/state/state_directory.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace mqb::host {

namespace {

std::string file_record_key(const std::filesystem::path& name) {
    std::error_code ignored;
    return std::filesystem::absolute(name, ignored).lexically_normal().string();
}

// Of one file, or of all.
std::vector<std::string> scrubbed_errors(const config::findings& found, const std::vector<std::string>& secrets = {},
                                         const std::string& file = {}) {
    const scrubber clean{secrets};
    std::vector<std::string> lines;
    for (const config::finding& finding : config::distinct_findings(found))
        if (finding.how == config::severity::error && (file.empty() || finding.file == file)) lines.push_back(clean.clean(finding.line()));
    return lines;
}

bool is_host_setting(const config::entry& member, const config::node& root) {
    constexpr std::array<std::string_view, 6> of_file{"endpoints", "env_vars", "envVars", "shutdown_timeout", "consumers", "publishers"};
    if (!config::is_setting(member.key) || member.value->find("input") != nullptr) return false;
    if (root.find("input") != nullptr && config::is_route_key(member.key)) return false;
    if (member.key == "log_level" || member.key == "logger") return true;  // the translator makes them the setting `log`
    return std::ranges::count(of_file, std::string_view{member.key}) == 0 && !config::is_retired_setting(member.key);
}

// Other errors are left to the loader.
std::vector<std::string> host_setting_errors(const std::string& name, const std::string& text) {
    config::findings ignored;
    const config::node_ptr document = config::read_document(name, text, ignored);
    if (!document) return {};
    config::findings found;
    found.in_file(name);
    const config::entry* const wrapper = document->find("config");
    for (const config::node_ptr& root : {document, wrapper != nullptr ? wrapper->value : document})
        for (const config::entry& member : root->entries)
            if (is_host_setting(member, *root))
                found.error(member.at, member.key,
                            "applies to the whole host; with --separate-files, move it to a file that the command line names directly");
    return scrubbed_errors(found);
}

bool is_file_or_its_directory(const std::string& path, const std::filesystem::path& file) {
    std::error_code ignored;
    return std::filesystem::equivalent(path, file, ignored) || std::filesystem::equivalent(path, file.parent_path(), ignored);
}

// Inputs that differ may share a port, which only their plugin can decide.
bool has_same_listener(const config::planned_route& route, const config::planned_route& other) {
    const auto listener = route.listeners.find("input");
    if (!other.is_enabled || listener == route.listeners.end() || listener->second.ends_with(":0")) return false;
    return route.definition.input.type == other.definition.input.type && route.definition.input.config == other.definition.input.config;
}

}  // namespace

std::vector<std::string> refused_file::lines() const {
    std::vector<std::string> all = errors;
    all.push_back(fmt::format("{}: refused; {}", name, effect));
    return all;
}

const std::string* separate_files::candidate::text() const {
    if (chosen == version::newest && newest) return &*newest;
    return chosen == version::previous && previous ? &*previous : nullptr;
}

void separate_files::candidate::fall_back(version older, const std::vector<std::string>& reasons) {
    if (!reasons.empty()) chosen = older;
    for (const std::string& reason : reasons)
        if (std::ranges::count(errors, reason) == 0) errors.push_back(reason);
}

separate_files::separate_files(std::vector<std::string> arguments, const std::string& state_option) : arguments_(std::move(arguments)) {
    std::error_code ignored;
    for (const std::string& name : arguments_)
        if (std::filesystem::is_directory(name, ignored)) directories_.insert(name);
    if (directories_.empty()) return;
    read_record(state_option);
    const std::vector<std::string> about_record = warnings_;
    std::vector<std::string> no_defects;
    read(no_defects, {});
    warnings_.insert(warnings_.end(), about_record.begin(), about_record.end());
    // A start cannot roll back, so it does not try such a version again.
    for (candidate& file : candidates_) {
        const auto recorded = record_.find(file_record_key(file.name));
        file.has_failed = file.is_change() && file.newest && recorded != record_.end() && recorded->second.failed == file.newest;
        if (file.has_failed)
            file.fall_back(version::previous,
                           {file.name + ": failed in an earlier reload; change it, or run `mqbridge reload` to try again"});
    }
}

std::vector<std::string> separate_files::host_arguments() const {
    std::vector<std::string> names = arguments_;
    if (std::ranges::any_of(candidates_, [](const candidate& file) { return file.previous.has_value(); }))
        std::erase_if(names, [this](const std::string& name) { return directories_.contains(name); });
    return names;
}

// Errors in the host's files and in the state directory are reported later, when the host opens them.
void separate_files::read_record(const std::string& state_option) {
    std::error_code missing;
    std::vector<std::string> host_files = arguments_;
    std::erase_if(host_files, [&](const std::string& name) { return !std::filesystem::is_regular_file(name, missing); });
    config::findings ignored;
    std::vector<std::string> secrets;
    config::environment variables = config::process_environment();
    config::read_dotenv_file(".env", variables, ignored);
    const config::route_set set = config::read_route_set(host_files, variables, ignored, secrets, dialect_flag());
    const auto place = find_state_directory(state_option, set.all_settings().state_dir);
    if (!place) return;
    state_directory_ = *place;
    if (!state::state_directory::visit(state_directory_)) return;
    auto record = read_file_record(state_directory_);
    if (record)
        record_ = std::move(*record);
    else
        warnings_.push_back(record.error().text + "; this start cannot use the last valid version of a route file");
    std::erase_if(record_,
                  [](const auto& file) { return file.second.text && !host_setting_errors(file.first, *file.second.text).empty(); });
}

void separate_files::read(std::vector<std::string>& defects, const std::vector<std::string>& requested) {
    candidates_.clear();
    warnings_.clear();
    for (const std::string& name : arguments_) {
        if (directories_.contains(name))
            read_directory(name);
        else
            read_newest(candidates_.emplace_back(candidate{.name = name, .is_separate = false}));
    }
    for (candidate& file : candidates_) {
        if (!file.is_separate) continue;
        const auto names_it = [&](const std::string& path) { return is_file_or_its_directory(path, file.name); };
        file.is_requested = requested.empty() || std::ranges::any_of(requested, names_it);
        const auto defect = std::ranges::find_if(defects, [&](const std::string& text) { return text.starts_with(file.name + ": "); });
        if (defect == defects.end()) continue;
        if (file.is_change()) file.fall_back(version::previous, {*defect});
        defects.erase(defect);
    }
}

// A directory that is empty or unreadable may be a volume that is not mounted, so it removes no file.
void separate_files::read_directory(const std::string& directory) {
    config::findings found;
    std::vector<std::string> listed = config::list_route_files({directory}, found);
    std::vector<std::string> errors = scrubbed_errors(found);
    if (std::erase(listed, directory) != 0) errors.push_back(directory + ": is no longer a directory");
    for (const config::finding& finding : found.sorted())
        if (finding.how == config::severity::warning) warnings_.push_back(finding.file + ": " + finding.text);

    std::map<std::string, std::optional<std::string>> previous;
    for (const auto& [key, recorded] : record_) {
        const std::filesystem::path name = std::filesystem::path{directory} / std::filesystem::path{key}.filename();
        if (file_record_key(name) == key) previous[name.string()] = recorded.text;
    }
    for (const std::string& name : listed) previous.try_emplace(name);
    if (previous.empty()) previous.try_emplace(directory);
    for (const auto& [name, text] : previous) {
        const std::string key = file_record_key(name);
        if (name != directory && std::ranges::count(arguments_, key, file_record_key) != 0) continue;  // a file of the host
        candidate& file = candidates_.emplace_back(candidate{.name = name, .previous = text});
        file.fall_back(version::previous, errors);
        if (std::ranges::count(listed, name) != 0) read_newest(file);
    }
}

void separate_files::read_newest(candidate& file) {
    if (std::error_code ignored; std::filesystem::is_other(file.name, ignored))
        return file.fall_back(version::previous, {file.name + ": is not a regular file, so it cannot be read again"});
    config::findings found;
    file.newest = config::read_document_text(file.name, found);
    if (!file.newest) return file.fall_back(version::previous, scrubbed_errors(found));
    for (const config::finding& finding : found.sorted()) warnings_.push_back(finding.file + ": " + finding.text);
    if (!file.is_change()) return;
    file.fall_back(version::previous, host_setting_errors(file.name, *file.newest));
    if (file.previous && file.previous->ends_with('\n') && !file.newest->ends_with('\n') && !file.name.ends_with(".json"))
        file.fall_back(version::previous,
                       {file.name + ": looks truncated, because it no longer ends with a line break; add one if the file is complete"});
}

std::vector<std::pair<std::string, std::string>> separate_files::texts() const {
    std::vector<std::pair<std::string, std::string>> all;
    for (const candidate& file : candidates_)
        if (const std::string* const text = file.text()) all.emplace_back(file.name, *text);
    if (all.empty()) all.emplace_back(arguments_.front(), R"({"routes": {}})");  // without any, the loader would read the files
    return all;
}

loaded_routes separate_files::load_chosen(const loader& load) const {
    loaded_routes loaded = load();
    for (const auto& [route, file] : loaded.file_of_route) {
        if (!is_frozen(route)) continue;
        loaded.found.in_file(file);
        loaded.found.error({}, route, "a route with this name is already defined in " + running_files_.at(route));
    }
    if (running_files_.empty() && !loaded.found.has_errors()) refuse_unusable_routes(loaded);
    return loaded;
}

// A start accepts such routes, unlike a reload, but they must not replace a valid version or take the requests of another file.
void separate_files::refuse_unusable_routes(loaded_routes& loaded) const {
    for (const config::planned_route& route : loaded.routes) {
        const std::string& name = route.definition.name;
        const auto file = std::ranges::find(candidates_, loaded.file_of_route[name], &candidate::name);
        if (!route.is_enabled || file == candidates_.end() || !file->is_change()) continue;
        loaded.found.in_file(file->name);
        for (const config::planned_route& other : loaded.routes) {
            if (!has_same_listener(route, other)) continue;
            const auto owner = std::ranges::find(candidates_, loaded.file_of_route[other.definition.name], &candidate::name);
            if (owner == candidates_.end() || owner->is_change()) continue;
            loaded.found.error({}, name,
                               fmt::format(R"(the route "{}" of {} already listens on {}; use another address)", other.definition.name,
                                           owner->name, route.listeners.at("input")));
        }
        if (!file->previous) continue;
        if (!route.broken.empty()) loaded.found.error({}, name, "cannot run: " + route.broken);
    }
}

// Drops files until the rest is valid, and then takes back those that were not the cause.
loaded_routes separate_files::select(const loader& load) {
    const std::vector<candidate> initial = candidates_;
    const auto with_earlier_errors = [&](loaded_routes invalid) {
        invalid.found.in_file("");
        for (const candidate& file : initial)
            for (const std::string& error : file.errors) invalid.found.error({}, "", error);
        return invalid;
    };
    if (std::ranges::any_of(initial, [](const candidate& file) { return !file.is_separate && !file.newest; }))
        return with_earlier_errors(loaded_routes{});
    loaded_routes loaded = load_chosen(load);
    if (loaded.found.has_errors()) {
        loaded_routes rest;
        for (const loaded_routes* last = &loaded; last->found.has_errors(); last = &rest) {
            if (!drop_faulty_changes(*last) && !drop_cause(*last, load)) return with_earlier_errors(std::move(loaded));
            rest = load_chosen(load);
        }
        for (bool has_gained = true; has_gained;) {
            has_gained = false;
            for (std::size_t i = 0; i < initial.size(); ++i) has_gained |= readmit(candidates_[i], initial[i], load);
        }
        loaded = load_chosen(load);
    }
    selected_files_ = loaded.file_of_route;
    loaded.warnings.insert(loaded.warnings.end(), warnings_.begin(), warnings_.end());
    return loaded;
}

bool separate_files::drop_faulty_changes(const loaded_routes& invalid) {
    bool has_dropped = false;
    for (candidate& file : candidates_) {
        if (!file.is_change()) continue;
        file.fall_back(version::previous, scrubbed_errors(invalid.found, invalid.secrets, file.name));
        has_dropped |= !file.is_change();
    }
    return has_dropped;
}

// The first error is not in a changed file. Finds a file without which it disappears: a changed one, else the one that has it, else any.
bool separate_files::drop_cause(const loaded_routes& invalid, const loader& load) {
    const std::vector<config::finding> all = invalid.found.sorted();
    const config::finding first = *std::ranges::find(all, config::severity::error, &config::finding::how);
    const auto is_cured_by = [&](candidate& file, version older) {
        const version before = std::exchange(file.chosen, older);
        const std::vector<config::finding> left = load_chosen(load).found.sorted();
        file.chosen = before;
        if (std::ranges::count(left, first.line(), &config::finding::line) != 0) return false;
        file.fall_back(older, {scrubber{invalid.secrets}.clean(first.line())});
        return true;
    };
    for (candidate& file : candidates_)
        if (file.is_change() && is_cured_by(file, version::previous)) return true;
    const auto is_cured_without = [&](candidate& file) {
        return file.is_separate && file.text() != nullptr && is_cured_by(file, version::none);
    };
    const auto holder = std::ranges::find(candidates_, first.file, &candidate::name);
    if (holder != candidates_.end() && !holder->is_separate) return false;
    // A file of rows is read for as long as another file names it.
    return (holder != candidates_.end() && is_cured_without(*holder)) || std::ranges::any_of(candidates_, is_cured_without);
}

// Gives the file its newest version that is valid beside the others. Its errors become those of the versions that are not.
bool separate_files::readmit(candidate& file, const candidate& initial, const loader& load) {
    const version before = std::exchange(file.chosen, initial.chosen);
    file.errors = initial.errors;
    while (file.chosen < before) {
        const loaded_routes loaded = load_chosen(load);
        if (!loaded.found.has_errors()) return true;
        file.fall_back(file.is_change() ? version::previous : version::none, scrubbed_errors(loaded.found, loaded.secrets));
    }
    return false;
}

std::string separate_files::file_of(const std::string& route) const {
    if (selected_files_.contains(route)) return selected_files_.at(route);
    return running_files_.contains(route) ? running_files_.at(route) : std::string{};
}

bool separate_files::is_refusable(const std::string& route) const {
    const auto file = std::ranges::find(candidates_, file_of(route), &candidate::name);
    if (file == candidates_.end()) return false;
    return file->is_change() || (file->text() != nullptr && left_out_.contains(file->name));
}

bool separate_files::refuse(const std::multimap<std::string, std::string>& faults) {
    std::map<std::string, std::vector<std::string>> by_file;
    for (const auto& [route, error] : faults) {
        if (!is_refusable(route)) return false;
        by_file[file_of(route)].push_back(error);
    }
    for (candidate& file : candidates_) {
        if (!by_file.contains(file.name)) continue;
        file.has_failed |= file.is_change();
        file.fall_back(file.is_change() ? version::previous : version::none, by_file.at(file.name));
    }
    return !by_file.empty();
}

bool separate_files::is_frozen(const std::string& route) const {
    const auto running = running_files_.find(route);
    if (running == running_files_.end()) return false;
    const auto file = std::ranges::find(candidates_, running->second, &candidate::name);
    return file != candidates_.end() && file->chosen == version::none;
}

std::vector<refused_file> separate_files::refused() const {
    std::vector<refused_file> all;
    for (const candidate& file : candidates_) {
        if (file.chosen == version::newest) continue;
        const char* effect = "its routes do not run";
        if (file.text() != nullptr)
            effect = "its last valid version is in effect";
        else if (std::ranges::any_of(running_files_, [&](const auto& running) { return running.second == file.name; }))
            effect = "its routes keep running, but not after a restart of the host";
        all.push_back({file.name, effect, file.errors, file.is_requested});
    }
    return all;
}

void separate_files::commit(core::logger& log) {
    for (const auto& [route, file] : running_files_)
        if (is_frozen(route)) selected_files_.emplace(route, file);
    running_files_ = selected_files_;
    left_out_.clear();
    file_record record;
    for (const candidate& file : candidates_) {
        if (file.chosen == version::none) left_out_.insert(file.name);
        recorded_file versions{.text = file.chosen == version::newest ? file.newest : file.previous};
        if (file.has_failed) versions.failed = file.newest;
        if (file.is_separate && (versions.text || versions.failed)) record[file_record_key(file.name)] = std::move(versions);
    }
    if (is_record_stored_ && record == record_) return;
    record_ = std::move(record);
    const auto written = write_file_record(state_directory_, record_);
    is_record_stored_ = written.has_value();
    if (!written)
        log.write(core::log_level::warning, "", "", written.error().text + "; the next start may use an older version of a refused file");
}

}  // namespace mqb::host
