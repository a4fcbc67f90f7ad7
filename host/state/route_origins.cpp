#include "host/state/route_origins.hpp"

#include "core/text/lenient_json.hpp"
#include "host/state/disk_reserve.hpp"
#include "host/state/file_fault.hpp"

#include <mqb/base/files.hpp>

#include <sys/stat.h>
#include <fstream>
#include <sstream>

namespace mqb::state {

namespace {

constexpr const char* origins_table = "host";
constexpr const char* earlier_release_mark = "earlier release\n";
constexpr std::string_view staged_mark_suffix = "~";  // no folder of a route has it
constexpr std::uint32_t marks_per_request = 256;

std::string server_key_of_mark(std::string_view key) { return (std::string{route_origins_folder} + '/').append(key); }

std::vector<std::string> route_keys_in(const std::filesystem::path& folder) {
    std::vector<std::string> keys;
    std::error_code missing;
    for (const auto& entry : std::filesystem::directory_iterator{folder, missing})
        if (std::string key = entry.path().filename(); !key.ends_with(staged_mark_suffix)) keys.push_back(std::move(key));
    return keys;
}

// Returns the error number. The usual mark is an empty file, which needs no space. A power cut that loses it only causes a refusal.
int write_mark_file(const std::filesystem::path& file, route_origin origin) {
    if (::mkdir(file.parent_path().c_str(), 0700) != 0 && errno != EEXIST) return errno;
    const bool is_earlier = origin == route_origin::earlier_release;
    const base::durability sync = is_earlier ? base::durability::full : base::durability::none;
    return base::replace_file(file, is_earlier ? earlier_release_mark : "", {.suffix = staged_mark_suffix, .mode = 0600, .sync = sync});
}

}  // namespace

std::string route_origins::key_of(std::string_view route) const { return directory_.instance_path(route, "").parent_path().filename(); }

std::set<std::string> route_origins::keys_in_readers(std::string_view text) const {
    const boost::json::value record = core::lenient::parse(text);
    std::set<std::string> keys;
    for (const boost::json::key_value_pair& route : core::lenient::members(record, "routes")) keys.insert(key_of(route.key()));
    return keys;
}

// Another host writes a mark before the route's entry in readers.json, so the marks are read last.
core::result<void> route_origins::read_server(std::shared_ptr<state_server> server) {
    if (!server) return {};
    const auto readers = server->get(origins_table, directory_.readers_file().filename());
    if (!readers) return readers.error();
    mark_map marks;
    if (readers->has_value())
        for (const std::string& key : keys_in_readers((*readers)->value)) marks[key] = route_origin::earlier_release;
    const std::string prefix = server_key_of_mark("");
    for (std::string after;;) {
        const auto page = server->scan(origins_table, prefix, after, marks_per_request);
        if (!page) return page.error();
        for (const server_entry& entry : *page)
            marks[entry.key.substr(prefix.size())] =
                entry.value == earlier_release_mark ? route_origin::earlier_release : route_origin::this_release;
        if (page->size() < marks_per_request) break;
        after = page->back().key;
    }
    server_ = std::move(server);
    server_marks_ = std::move(marks);
    return {};
}

std::optional<route_origin> route_origins::local_mark(const std::string& key) const {
    std::error_code missing;
    const std::uintmax_t size = std::filesystem::file_size(directory_.path() / route_origins_folder / key, missing);
    if (missing) return std::nullopt;
    return size == 0 ? route_origin::this_release : route_origin::earlier_release;
}

route_origins::mark_map route_origins::local_marks() const {
    mark_map marks;
    for (const std::string& key : route_keys_in(directory_.path() / route_origins_folder))
        if (const std::optional<route_origin> origin = local_mark(key)) marks[key] = *origin;
    return marks;
}

const std::set<std::string>& route_origins::local_readers() const {
    if (!local_readers_) {
        std::ostringstream text;
        std::error_code missing;
        if (std::filesystem::is_regular_file(directory_.readers_file(), missing)) text << std::ifstream{directory_.readers_file()}.rdbuf();
        local_readers_ = keys_in_readers(text.view());
    }
    return *local_readers_;
}

bool route_origins::is_earlier(std::string_view route) const {
    const std::string key = key_of(route);
    if (const auto mark = server_marks_.find(key); mark != server_marks_.end()) return mark->second == route_origin::earlier_release;
    if (const std::optional<route_origin> origin = local_mark(key)) return *origin == route_origin::earlier_release;
    std::error_code missing;
    return std::filesystem::exists(directory_.instance_path(route, "").parent_path(), missing) || local_readers().contains(key);
}

core::result<void> route_origins::write_locally(const mark_map& marks) const {
    for (const auto& [key, origin] : marks) {
        if (local_mark(key) == origin) continue;
        const std::filesystem::path file = directory_.path() / route_origins_folder / key;
        int error = write_mark_file(file, origin);
        if (is_space_error(error)) {
            const reserve_loan loan{directory_.path()};
            error = write_mark_file(file, origin);
        }
        if (error != 0) return file_fault(file, "cannot be written", error);
    }
    return {};
}

core::result<void> route_origins::transact_in_parts(const std::vector<server_operation>& operations) const {
    for (auto part = operations.begin(); part != operations.end();) {
        const auto end = part + std::min<std::ptrdiff_t>(marks_per_request, operations.end() - part);
        if (const auto reply = server_->transact({part, end}); !reply) return reply.error();
        part = end;
    }
    return {};
}

core::result<void> route_origins::write_to_server(mark_map marks) {
    if (!server_) return {};
    for (const auto& [key, origin] : local_marks())
        if (!server_marks_.contains(key)) marks.try_emplace(key, origin);
    std::vector<server_operation> operations;
    for (const auto& [key, origin] : marks) {
        if (const auto known = server_marks_.find(key); known != server_marks_.end() && known->second == origin) continue;
        const char* const text = origin == route_origin::earlier_release ? earlier_release_mark : "this release\n";
        operations.push_back({server_verb::put, origins_table, server_key_of_mark(key), text});
    }
    if (const auto written = transact_in_parts(operations); !written) return written;
    for (const auto& [key, origin] : marks) server_marks_[key] = origin;
    return {};
}

core::result<void> route_origins::mark(const std::vector<std::string>& routes, route_origin origin) {
    mark_map marks;
    for (const std::string& route : routes) marks[key_of(route)] = origin;
    const core::result<void> local = write_locally(marks);
    const core::result<void> shared = write_to_server(std::move(marks));
    return shared ? local : shared;
}

core::result<void> route_origins::mark_earlier_routes() {
    std::set<std::string> keys = local_readers();
    for (std::string& key : route_keys_in(directory_.path() / "instances")) keys.insert(std::move(key));
    mark_map marks;
    for (const std::string& key : keys)
        if (!local_mark(key)) marks[key] = route_origin::earlier_release;
    return write_locally(marks);
}

core::result<void> route_origins::copy_to_server(bool replaces) {
    if (const auto marked = mark_earlier_routes(); !marked) return marked;
    mark_map marks = replaces ? local_marks() : mark_map{};
    std::erase_if(marks, [](const auto& mark) { return mark.second != route_origin::earlier_release; });
    return write_to_server(std::move(marks));
}

core::result<void> route_origins::remove_from_server() {
    return transact_in_parts({{server_verb::clear, origins_table, server_key_of_mark("")}});
}

}  // namespace mqb::state
