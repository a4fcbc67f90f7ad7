#include "host/server/state/position_guard.hpp"

#include "core/sha256_sum.hpp"
#include "host/config/scalar.hpp"
#include "host/config/shared_positions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

namespace mqb::host {

namespace {

constexpr std::size_t source_digest_length = 16;
constexpr const char* position_record_table = "host";
constexpr const char* position_record_key = "readers.json";
constexpr std::string_view upgrade_advice = "convert the former route file with `mqbridge upgrade --write` of release 0.5.0";

bool will_run(const config::planned_route& route) { return route.is_enabled && route.broken.empty(); }

bool is_existing_file(const std::string& path) {
    std::error_code ignored;
    return std::filesystem::exists(path, ignored);
}

std::string file_at(config::position at, const config::findings& places) { return places.place_text({.source = at.source}); }

recorded_position record_of(const config::reader_position& reader, const config::findings& places) {
    const std::string source = config::source_identity(reader);
    core::sha256_sum digest;
    digest.add(source.data(), source.size());
    return {.source = digest.finish().substr(0, source_digest_length),
            .name = reader.name,
            .file = recorded_path(file_at(reader.at, places)),
            .is_default = reader.is_default,
            .is_local = config::is_local(reader)};
}

bool is_translated(const config::planned_route& route, const loaded_routes& loaded) {
    const auto file = loaded.file_of_route.find(route.definition.name);
    return file != loaded.file_of_route.end() && loaded.translated_files.contains(file->second);
}

position_record record_of(const loaded_routes& loaded) {
    position_record record;
    for (const config::planned_route& route : loaded.routes) {
        std::vector<recorded_position>& positions = record[route.definition.name];
        for (const config::reader_position& reader : route.positions)
            if (!reader.name.empty()) positions.push_back(record_of(reader, loaded.found));
        if (positions.empty() && loaded.unnamed_routes.contains(route.definition.name))
            positions.emplace_back().file = recorded_path(loaded.file_of_route.at(route.definition.name));
        for (recorded_position& position : positions) position.is_translated = is_translated(route, loaded);
    }
    return record;
}

// Routes that do not run keep their entries, and so do the equally named routes of other files.
position_record updated_record(position_record record, const position_record& current, const loaded_routes& loaded) {
    std::set<std::string> files;
    for (const auto& route : current)
        for (const recorded_position& position : route.second) files.insert(position.file);
    for (auto& [route, positions] : record)
        for (recorded_position& position : positions)
            if (!current.contains(route) && files.contains(position.file)) position.file.clear();
    for (const config::planned_route& route : loaded.routes) {
        if (!will_run(route)) continue;
        std::vector<recorded_position>& positions = record[route.definition.name];
        std::erase_if(positions, [&](const recorded_position& old) { return files.contains(old.file) || !is_existing_file(old.file); });
        std::ranges::copy(current.at(route.definition.name), std::back_inserter(positions));
    }
    return record;
}

struct route_position {
    std::string route;
    recorded_position position;

    // Equal for all readers that continue at the same place.
    [[nodiscard]] std::tuple<std::string, std::string, std::string> key() const {
        return {position.source, position.name, position.is_local ? route : std::string{}};
    }
};

// Compares the positions of the loaded routes with the recorded ones.
class position_changes {
public:
    position_changes(const position_record& recorded, const position_record& current) : recorded_(recorded) {
        std::set<std::tuple<std::string, std::string, std::string>> used;
        for (const auto& [route, positions] : current)
            for (const recorded_position& position : positions) used.insert(route_position{route, position}.key());
        for (const auto& [route, positions] : recorded)
            for (const recorded_position& position : positions) {
                const route_position old{route, position};
                if (!current.contains(route) && !used.contains(old.key())) orphans_.emplace(position.source, old);
            }
        for (const auto& [route, positions] : current)
            if (recorded.contains(route)) note_replaced(route, positions);
    }

    // The position that this reader had before, if it now gets another one that the file does not name.
    [[nodiscard]] const route_position* abandoned_by(const route_position& reader, bool is_of_earlier_release) const {
        const auto own = recorded_.find(reader.route);
        if (own != recorded_.end() && includes(own->second, reader)) return nullptr;
        const auto [first, last] = orphans_.equal_range(reader.position.source);
        const auto orphan =
            std::find_if(first, last, [&](const auto& old) { return is_successor(reader, old.second, is_of_earlier_release); });
        return orphan == last ? nullptr : &orphan->second;
    }

private:
    static bool includes(const std::vector<recorded_position>& positions, const route_position& wanted) {
        return std::ranges::any_of(positions, [&](const recorded_position& other) {
            return route_position{wanted.route, other}.key() == wanted.key();
        });
    }

    void note_replaced(const std::string& route, const std::vector<recorded_position>& positions) {
        continuing_routes_.insert(route);
        for (const recorded_position& position : recorded_.at(route)) {
            const route_position old{route, position};
            if (!includes(positions, old)) orphans_.emplace(position.source, old);
        }
    }

    [[nodiscard]] bool is_successor(const route_position& reader, const route_position& old, bool is_of_earlier_release) const {
        const recorded_position& now = reader.position;
        const recorded_position& before = old.position;
        const bool is_chosen = !now.is_default && now.name != before.name;
        if (is_chosen) return false;
        const bool is_file_renamed = !before.file.empty() && !is_existing_file(before.file);
        if (reader.route != old.route) return (now.file == before.file || is_file_renamed) && !continuing_routes_.contains(old.route);
        if (now.file != before.file && is_existing_file(before.file)) return false;
        // Earlier releases kept some positions under the same name in another place.
        return now.name != before.name || is_of_earlier_release;
    }

    const position_record& recorded_;
    std::multimap<std::string, route_position> orphans_;  // by source: the recorded positions that their routes no longer use
    std::set<std::string> continuing_routes_;             // both recorded and loaded
};

std::string way_back(const config::reader_position& reader, const std::string& route, const route_position& old) {
    const std::string pin = fmt::format("set \"{}: {}\"", reader.option, old.position.name);
    const bool is_local = config::is_local(reader);
    if (route == old.route) return is_local == old.position.is_local ? pin : std::string{upgrade_advice};
    const std::string undo = fmt::format("name the route \"{}\" again", old.route);
    return is_local || old.position.is_local ? undo : pin + ", or " + undo;
}

std::string way_forward(const config::reader_position& reader, const std::string& old_name) {
    if (reader.name == old_name) return "give " + reader.option + " another value";
    return fmt::format("set \"{}: {}\"", reader.option, reader.name);
}

void report_abandoned(const config::reader_position& reader, const std::string& route, const route_position& old, config::findings& found) {
    found.error(reader.at, reader.path,
                fmt::format(R"(would abandon the position "{}" of the route "{}", and may skip or repeat messages. To continue from it, )"
                            "{}. To start with a new position, {}",
                            old.position.name, old.route, way_back(reader, route, old), way_forward(reader, old.position.name)));
}

// A translation spells out the names of positions, so they would pass for the user's choice. One key can select it for a whole file.
std::string dialect_refusal(const std::string& route, const std::string& file, const position_record& recorded,
                            const position_record& current) {
    const auto before = recorded.find(route);
    if (before == recorded.end()) return {};
    const std::filesystem::path path = recorded_path(file);
    for (const recorded_position& old : before->second) {
        const auto continues = [&](const recorded_position& now) { return now.source == old.source && now.name == old.name; };
        if (old.name.empty() || old.is_translated || old.file != path || std::ranges::any_of(current.at(route), continues)) continue;
        return fmt::format(R"(has run in mqbridge's language, but its file is now in mq-bridge's dialect, which has other formats and )"
                           R"(would abandon the position "{}". Put the routes under "routes", and write "steps" for "middlewares")",
                           old.name);
    }
    return {};
}

// Files in different directories can have the same name, and then so have their routes.
std::string namesake_refusal(const std::string& route, const position_record& recorded, const position_record& current) {
    const auto before = recorded.find(route);
    if (before == recorded.end()) return {};
    for (const recorded_position& now : current.at(route))
        for (const recorded_position& old : before->second) {
            const bool is_shared = now.is_local && old.is_local && now.source == old.source && now.name == old.name;
            std::error_code ignored;
            if (!is_shared || !is_existing_file(old.file) || std::filesystem::equivalent(old.file, now.file, ignored)) continue;
            return fmt::format(R"(would continue at the position of the route in {}, and skip what that route has read. Put the route )"
                               R"(under "routes", with the name "{}" to continue there, or with another name to start anew)",
                               old.file, route);
        }
    return {};
}

// The loader passes a default name as an option, while a plugin derives the former one by itself.
bool has_option_value(const core::endpoint_definition& input, const std::string& json) {
    return input.config.find(':' + json) != std::string::npos ||
           std::ranges::any_of(input.nested,
                               [&](const core::nested_definition& nested) { return has_option_value(nested.endpoint, json); });
}

}  // namespace

std::string earlier_release_refusal(const config::planned_route& route, const state::route_origins& origins) {
    if (route.states_edition || !route.feeder.empty() || !origins.is_earlier(route.definition.name)) return {};
    return R"(an earlier release has run this route. If its file had no "edition: 2", convert it with `mqbridge upgrade --write` of )"
           R"(release 0.5.0, because only adding the key can change formats and positions. If the file had that key, as the manual )"
           R"(showed, add it again for one run)";
}

void refuse_routes_of_earlier_releases(loaded_routes& loaded, const std::filesystem::path& state_dir) {
    const state::state_directory directory = state::state_directory::named(state_dir);
    state::route_origins origins{directory};
    (void)origins.read_server(loaded.helpers.server);  // the caller reports a server that does not respond
    for (const config::planned_route& route : loaded.routes) {
        std::string refusal = will_run(route) ? earlier_release_refusal(route, origins) : std::string{};
        if (refusal.empty()) continue;
        const std::string& name = route.definition.name;
        loaded.found.error({.source = loaded.found.source(loaded.file_of_route.at(name))}, name, std::move(refusal));
    }
}

position_guard::position_guard(const state::state_directory& directory, core::logger& log) : directory_(directory), log_(log) {
    auto record = read_record();
    is_record_lost_ = !record;
    if (record)
        recorded_ = std::move(*record);
    else
        log.write(core::log_level::warning, "", "", record.error().text + "; a position that this start abandons is not noticed");
}

core::result<position_record> position_guard::read_record() {
    if (const auto server = state::process_server()) {
        const auto saved = server->get(position_record_table, position_record_key);
        if (!saved) return saved.error();
        if (const auto read = origins_.read_server(server); !read) return read.error();
        server_ = server;
        if (saved->has_value()) return parse_position_record((*saved)->value, "the state server's record of positions");
        is_missing_on_server_ = true;
    }
    return read_position_record(directory_.readers_file());
}

std::vector<config::finding> position_guard::check(const loaded_routes& loaded) {
    config::findings found;
    const position_record current = record_of(loaded);
    const position_changes changes{recorded_, current};
    config::findings places = loaded.found;  // to look up the numbers of files
    starting_routes_.clear();
    for (const config::planned_route& route : loaded.routes) {
        if (!will_run(route)) continue;
        const std::string& name = route.definition.name;
        std::string refusal = earlier_release_refusal(route, origins_);
        if (refusal.empty() && is_translated(route, loaded))
            refusal = dialect_refusal(name, loaded.file_of_route.at(name), recorded_, current);
        if (refusal.empty() && loaded.unnamed_routes.contains(name)) refusal = namesake_refusal(name, recorded_, current);
        if (!refusal.empty()) {
            found.error({.source = places.source(loaded.file_of_route.at(name))}, name, std::move(refusal));
            continue;
        }
        starting_routes_.push_back(name);
        const bool is_of_earlier_release = origins_.is_earlier(name);
        if (is_of_earlier_release && !recorded_.contains(name) && !is_record_lost_) check_unrecorded(route, found);
        for (const config::reader_position& reader : route.positions) {
            if (reader.name.empty()) continue;
            const route_position* const old = changes.abandoned_by({name, record_of(reader, loaded.found)}, is_of_earlier_release);
            if (old != nullptr) report_abandoned(reader, name, *old, found);
        }
    }
    watch_.check(loaded, found);
    watch_.check_waiting(loaded, places, found);
    steps_.check(loaded, places, found);
    proposed_ = updated_record(recorded_, current, loaded);
    std::vector<config::finding> result = found.sorted();
    for (config::finding& finding : result) finding.file = file_at(finding.at, places);
    return result;
}

// The first releases kept no record, and gave positions other names. If its input left a file, it had a position.
void position_guard::check_unrecorded(const config::planned_route& route, config::findings& found) const {
    std::error_code missing;
    const bool has_state = !std::filesystem::is_empty(directory_.instance_path(route.definition.name, "input"), missing);
    if (missing) return;
    for (const config::reader_position& reader : route.positions) {
        if (reader.name.empty()) continue;
        const bool is_local = config::is_local(reader);
        const bool is_renamed =
            !is_local && reader.is_default && has_option_value(route.definition.input, config::json_string(reader.name));
        const bool is_moved = is_local && !reader.is_default && !has_state;
        if (is_renamed && has_state)
            found.error(reader.at, reader.path,
                        fmt::format("would abandon the position that this route had under an earlier release, and may skip or repeat "
                                    "messages. To continue from it, {}. To start with a new position, {}",
                                    upgrade_advice, way_forward(reader, {})));
        else if (is_renamed || is_moved)
            found.warning(reader.at, reader.path,
                          fmt::format("uses the position \"{}\". If this route had a position under an earlier release, {}", reader.name,
                                      upgrade_advice));
    }
}

void position_guard::commit() {
    watch_.commit();
    steps_.commit();
    // Without its mark, a recorded route would count as one of an earlier release.
    if (const auto marked = origins_.mark(starting_routes_, state::route_origin::this_release); !marked)
        return log_.write(core::log_level::warning, "", "",
                          marked.error().text + "; a position that the next start abandons is not noticed");
    if (proposed_ == recorded_ && !is_missing_on_server_) return;
    is_missing_on_server_ = false;
    recorded_ = proposed_;
    const auto written = server_ ? server_->put(position_record_table, position_record_key, position_record_text(recorded_))
                                 : write_position_record(directory_.readers_file(), recorded_);
    if (!written)
        log_.write(core::log_level::warning, "", "", written.error().text + "; a position that the next start abandons is not noticed");
}

}  // namespace mqb::host
