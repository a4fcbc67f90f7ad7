#include "host/server/state/state_record.hpp"

#include "host/config/secret_file.hpp"

#include <mqb/base/files.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::host {

namespace {

constexpr std::uintmax_t max_state_note_bytes = 64U << 20U;

std::set<std::string> state_paths_of_json(const boost::json::value& list) {
    std::set<std::string> paths;
    for (const boost::json::value& path : list.as_array()) paths.emplace(path.as_string().c_str());
    return paths;
}

boost::json::array json_of_state_paths(const std::set<std::string>& paths) {
    boost::json::array list;
    for (const std::string& path : paths) list.emplace_back(path.c_str());
    return list;
}

}  // namespace

bool state_record::has(const std::string& route, const std::string& path) const {
    const auto found = paths.find(route);
    return found != paths.end() && found->second.contains(path);
}

bool state_record::is_unmoved(const std::string& route, const std::string& path) const {
    return path_has_state(path) && (has(route, path) || !moved_paths.contains(path));
}

bool path_has_state(const std::string& path) {
    std::error_code error;
    const bool is_empty = std::filesystem::is_empty(path, error);
    return !is_empty && error != std::errc::no_such_file_or_directory && error != std::errc::not_a_directory;
}

std::string state_notes::read(const std::string& name) const {
    if (server) {
        const std::optional<state::server_entry> note = server->get(state_notes_table, name).value();
        return note ? note->value : std::string{};
    }
    std::error_code error;
    const std::uintmax_t size = std::filesystem::file_size(directory / name, error);
    if (error == std::errc::no_such_file_or_directory) return {};
    return config::read_small_file(directory / name, std::min(size, max_state_note_bytes)).value();
}

void state_notes::write(const std::string& name, const std::string& text) const {
    if (server && text.empty()) return server->remove(state_notes_table, name).value();
    if (server) return server->put(state_notes_table, name, text).value();
    const std::string file = (directory / name).string();
    if (text.empty()) {
        std::filesystem::remove(file);
        return;
    }
    const int error = base::replace_file(file, text, {.mode = 0600, .sync = base::durability::full});
    if (error != 0) throw std::system_error(error, std::generic_category(), file + " cannot be written");
}

std::optional<state_record> state_notes::read_record() const {
    const std::string text = read(state_record_note);
    if (text.empty()) return std::nullopt;
    state_record record;
    try {
        const boost::json::value root = boost::json::parse(text);
        for (const auto& route : root.at("routes").as_object()) record.paths[std::string{route.key()}] = state_paths_of_json(route.value());
        record.deployment = root.at("deployment").as_string().c_str();
        record.is_moved = root.at("moved").as_bool();
        record.moved_paths = state_paths_of_json(root.at("moved_paths"));
    } catch (const std::exception&) {
        const std::string place = server ? server->address() : directory.string();
        throw std::runtime_error(std::string{state_record_note} + " in " + place + " is damaged; delete it");
    }
    return record;
}

void state_notes::write_record(const state_record& record) const {
    boost::json::object root;
    root["deployment"] = record.deployment;
    root["moved"] = record.is_moved;
    root["moved_paths"] = json_of_state_paths(record.moved_paths);
    boost::json::object& routes = root["routes"].emplace_object();
    for (const auto& [route, paths] : record.paths)
        if (!paths.empty()) routes[route] = json_of_state_paths(paths);
    write(state_record_note, boost::json::serialize(root) + '\n');
}

}  // namespace mqb::host
