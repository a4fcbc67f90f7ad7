#include "progress_command.hpp"

#include <unistd.h>

#include "file_listing.hpp"
#include "progress_table.hpp"
#include "small_file.hpp"

namespace mqb::file::whole {
namespace {

void change_progress(const config& settings, const sdk::checkpoint_request& request, progress_table& table) {
    table.lock();
    const bool is_reset = request.action == sdk::checkpoint_action::reset;
    const std::string path = request.name.empty() ? settings.path_text() : request.name;
    if (is_reset && path == settings.path) {
        if (::unlink(table.path().c_str()) != 0 && errno != ENOENT) check_write(errno, table.path());
        return;
    }
    const file_look look = look_at_path(path).value_or(file_look{});
    if (!look.is_regular) throw sdk::rejected("'", path, "' is not a file; each file has its own position, so select one with --name");
    file_progress progress = progress_at_end(path, look);
    if (is_reset || request.position != "end") {
        const auto records = position_from(is_reset ? "0" : request.position);
        if (!records) throw sdk::rejected("the position in '", path, "' must be a number of records, or \"end\"");
        progress.records = *records;
        progress.is_finished = false;
    }
    progress_map files;
    if (reads_pattern(settings)) files = table.load().value_or(progress_map{});
    files[progress_key(settings, path, look)] = progress;
    table.replace(files);
}

}  // namespace

sdk::checkpoint_reports handle_progress_request(const config& settings, const sdk::checkpoint_request& request) {
    if (!settings.is_group()) return {};
    progress_table table(progress_path(settings));
    if (request.action != sdk::checkpoint_action::show) change_progress(settings, request, table);
    const std::string& path = settings.path;
    sdk::checkpoint_report summary{path, sdk::join("the file '", table.path(), '\'')};
    progress_map files;
    try {
        files = table.load().value_or(progress_map{});
    } catch (const sdk::failure& error) {
        summary.problem = error.what();
        return {summary};
    }
    sdk::checkpoint_reports reports;
    for (const listed_file& file : list_files(settings, true)) {
        reports.push_back({file.path, summary.location});
        const auto entry = files.find(progress_key(settings, file.path, file.look));
        if (entry == files.end() || !entry->second.describes(file.look)) continue;
        reports.back().position = entry->second.is_finished ? "end" : std::to_string(entry->second.records);
    }
    if (reports.empty()) reports.push_back(summary);
    return reports;
}

}  // namespace mqb::file::whole
