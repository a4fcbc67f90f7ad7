#include "position_command.hpp"

#include <filesystem>

#include "group_position.hpp"
#include "input/file_order.hpp"
#include "input/path_pattern.hpp"
#include "input/rotation.hpp"
#include "packed/packed_input.hpp"
#include "place_table.hpp"
#include "small_file.hpp"

#include <mqb/base/files.hpp>

namespace mqb::file {
namespace {

// The elements of an array have no delimiter by which this could be checked.
bool follows_record(const config& settings, const input_file& file, std::uint64_t offset) {
    if (const auto frame = settings.frame()) return frame->last_boundary(file.descriptor(), 0, offset).offset == offset;
    if (offset == 0 || offset == file.size() || settings.is_array()) return true;
    if (const std::string sequence = settings.delimiter_text(); sequence.size() > 1)
        return offset >= sequence.size() && bytes_at(file.descriptor(), offset - sequence.size(), sequence.size()) == sequence;
    const std::string delimiters = settings.stored_bytes_of(settings.delimiter_byte());
    const auto is_delimiter_at = [&](std::uint64_t place) {
        const std::string byte = bytes_at(file.descriptor(), place, 1);
        return byte.find_first_of(delimiters) == 0 || (byte == "\r" && settings.detects_line_ends());
    };
    const bool may_be_utf16 = offset % 2 == 0 && bytes_at(file.descriptor(), offset - 1, 1).ends_with('\0');
    return is_delimiter_at(offset - 1) || (may_be_utf16 && is_delimiter_at(offset - 2));
}

void open_at(const config& settings, input_file& file, const std::string& position) {
    file.open(true);
    if (position == "end") return file.go_to_end_of_records(settings.boundaries());
    const std::optional<std::uint64_t> offset = position_from(position);
    if (!offset || *offset > file.size())
        throw sdk::rejected("the position in '", file.path(), "' must be a byte offset from 0 to ", file.size(), ", or \"end\"");
    if (!follows_record(settings, file, *offset))
        throw sdk::rejected("byte ", *offset, " of '", file.path(), "' is not the start of a record");
    file.go_to(*offset);
}

void remove_position_file(const std::string& path) {
    std::error_code error;
    std::filesystem::remove(path, error);
    if (error) throw unwritten(path, error.value());
}

sdk::checkpoint_report handle_single_file(const config& settings, const sdk::checkpoint_request& request) {
    const std::string sidecar = settings.is_group() ? settings.position_file() : settings.path + ".consumed";
    const std::string& path = settings.path;
    group_position position(sidecar, "stop the route that is running there", settings.is_array());
    if (request.action != sdk::checkpoint_action::show) position.keep_alone();
    if (request.action == sdk::checkpoint_action::reset) {
        remove_position_file(sidecar);
        position.forget();
    } else if (request.action == sdk::checkpoint_action::set) {
        input_file file(path);
        open_at(settings, file, request.position);
        position.start_at(file, file.position(), last_change(rotated_files(settings.path)), false);
        base::sync_directory_of(sidecar);
    }
    sdk::checkpoint_report report{path, sdk::join("the file '", sidecar, '\'')};
    const std::optional<std::string> text = read_small_file(sidecar);
    if (!text) return report;
    if (const std::optional<std::uint64_t> offset = position_from(*text))
        report.position = std::to_string(*offset);
    else
        report.problem = "the position is damaged; the input would continue at the last known position or at the beginning";
    return report;
}

void change_pattern(const config& settings, const sdk::checkpoint_request& request) {
    const bool is_reset = request.action == sdk::checkpoint_action::reset;
    const bool selects_all = request.name.empty() || request.name == settings.path;
    if (selects_all && !is_reset) throw sdk::rejected("each file of '", settings.path, "' has its own position; select one with --name");
    place_table table(settings.position_file(true), settings.is_array());
    table.open();
    if (selects_all) return remove_position_file(settings.position_file(true));
    input_file file(request.name);
    file.open(true);
    const std::string position = is_reset ? "0" : request.position;
    const bool is_packed = !stored_packing(settings, file).is_plain() && position != "0";
    if (is_packed && position != "end")
        throw sdk::rejected("'", file.path(), "' is compressed or encrypted, so its position must be 0 or \"end\"");
    if (is_packed)
        file.go_to(file.size());
    else
        open_at(settings, file, position);
    if (!table.save(file, file.position(), 0, is_packed)) throw sdk::retry_later("'", file.path(), "' has changed meanwhile; try again");
}

// One report for each file. The pattern has one of its own if there is no file or the journal is damaged.
sdk::checkpoint_reports show_pattern(const config& settings) {
    place_table table(settings.position_file(true), settings.is_array());
    const std::uint64_t damaged_lines = table.load();
    const std::string location = sdk::join("the file '", settings.position_file(true), '\'');
    sdk::checkpoint_reports reports;
    for (const std::string& path : selected_paths(settings, true)) {
        if (std::error_code ignored; !std::filesystem::is_regular_file(path, ignored)) continue;
        sdk::checkpoint_report report{path, location};
        try {
            input_file file(path);
            file.open(true);
            bool is_replaced = false;
            if (const auto saved = table.place_of(file, is_replaced))
                report.position = saved->is_finished ? "end" : std::to_string(saved->is_packed() ? saved->text_place : saved->place);
        } catch (const sdk::failure& error) { report.problem = error.what(); }
        reports.push_back(std::move(report));
    }
    const std::string& pattern = settings.path;
    if (reports.empty() || damaged_lines > 0) reports.push_back({pattern, location});
    if (damaged_lines > 0) reports.back().problem = sdk::join(damaged_lines, " lines are damaged; the input would use earlier positions");
    return reports;
}

}  // namespace

sdk::checkpoint_reports handle_position_request(const config& settings, const sdk::checkpoint_request& request) {
    const bool deletes = settings.remove && settings.starts_over();
    if (!settings.is_group() && !deletes) return {};
    if (!reads_pattern(settings)) return {handle_single_file(settings, request)};
    if (!settings.is_group()) return {};
    if (request.action != sdk::checkpoint_action::show) change_pattern(settings, request);
    return show_pattern(settings);
}

}  // namespace mqb::file
