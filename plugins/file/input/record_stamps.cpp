#include "record_stamps.hpp"

#include "input_plan.hpp"
#include "path_pattern.hpp"

namespace mqb::file {
namespace {

// It depends on neither the route, the host nor the group. It is hidden from patterns and from the search for rotated files.
std::filesystem::path incarnation_directory(const config& settings) {
    constexpr std::string_view name = ".mqbridge-stamps";
    const std::string& path = settings.path;
    if (!settings.checkpoint_directory.empty()) return std::filesystem::path(settings.checkpoint_directory) / name;
    if (reads_pattern(settings)) return std::filesystem::absolute(std::filesystem::path(pattern_folder(path)) / name);
    return std::filesystem::absolute(path).replace_filename(name);
}

}  // namespace

bool record_stamps::are_possible(const config& settings) {
    const bool is_stream = settings.path == standard_input || settings.path == "-";
    if (settings.record_start) return false;  // a timeout can end a record, so a second reading may find other boundaries
    if (settings.is_group() && !settings.packed().is_plain()) return false;  // the positions of stamps could not be found again
    return !is_stream && !settings.remove && !settings.reads_complete_files() && !settings.is_subscriber();
}

record_stamps::record_stamps(const sdk::context& context, const config& settings)
    : host_(context.host()), settings_(settings), is_plain_(settings.packed().is_plain()), directory_(incarnation_directory(settings)) {}

incarnation_table& record_stamps::table() {
    if (table_) return *table_;
    const std::string& path = settings_.path;
    return table_.emplace(directory_, reads_pattern(settings_) ? std::string() : path);
}

void record_stamps::begin_file(std::uint64_t position, const std::string& origin) {
    origin_ = origin;
    current_.reset();
    previous_end_ = position;
}

// Appending to an array replaces its closing bracket, which looks like a truncation. Its checksums decide instead.
void record_stamps::note_truncation(const input_file& input) {
    if (settings_.is_array()) return;
    try {
        const sdk::unique_fd lock = table().lock(input);
        table().note_truncation(input);
    } catch (const std::exception& error) { failure_ = error.what(); }
    require_intact();
}

void record_stamps::require_intact() const {
    if (!failure_.empty()) throw sdk::bad_config("file source '", settings_.path, "': ", failure_);
}

std::shared_ptr<incarnation> record_stamps::stamp(sdk::batch& batch, std::span<const std::uint64_t> ends, input_file& input) {
    try {
        const sdk::unique_fd lock = table().lock(input);
        if (!current_) identify(input);
        for (std::uint32_t i = 0; i < batch.size(); ++i) stamp_record({batch, i}, ends[i], input);
        remember(input);
    } catch (const std::exception& error) { failure_ = error.what(); }
    require_intact();
    return current_;
}

void record_stamps::identify(const input_file& input) {
    current_ = table().identify(input, previous_end_, origin_);
    current_->is_read_here = true;
    log_ = "file/" + current_->path;
    if (current_->is_saved) return;
    if (const auto namesake = table().find_namesake(input))
        host_.warning("file source '", input.path(), "' looks like a copy of '", namesake->path, "', which has not been truncated, so ",
                      "its records are written again; use a `path` that does not match copies");
}

// A drain takes a last record without its delimiter. That record keeps its end when the delimiter has been appended.
void record_stamps::stamp_record(sdk::added_message message, std::uint64_t end, const input_file& input) {
    const auto is_inside = [&](std::uint64_t position) { return previous_end_ < position && position < end; };
    if (is_plain_ && is_inside(current_->end) && current_->undelimited_end != current_->end) {
        current_->undelimited_end = current_->end;
        table().save(*current_);
    }
    const std::uint64_t earlier_end = current_->undelimited_end;
    if (is_inside(earlier_end) && is_delimiter(input, earlier_end, end)) end = earlier_end;
    writer_.write(message, sdk::position_stamp(log_, current_->name, previous_end_, end, current_->floor));
    previous_end_ = end;
}

bool record_stamps::is_delimiter(const input_file& input, std::uint64_t begin, std::uint64_t end) const {
    if (const std::string sequence = settings_.delimiter_text(); sequence.size() > 1)
        return end - begin == sequence.size() && bytes_at(input.descriptor(), begin, end - begin) == sequence;
    constexpr std::uint64_t max_size = 4;  // CR LF in UTF-16
    if (end - begin > max_size || is_binary(settings_.format)) return false;
    const std::string characters{'\r', '\n', '\0', settings_.delimiter_byte()};
    return bytes_at(input.descriptor(), begin, end - begin).find_first_not_of(characters) == std::string::npos;
}

// The checksums are read after the records, so they count only if the file was not truncated in between.
void record_stamps::remember(input_file& input) {
    const std::uint64_t end = is_plain_ ? previous_end_ : input.position();
    if (end <= current_->end) return;
    incarnation extended = *current_;
    extended.extend(input.descriptor(), end);
    const bool has_checksums = current_->begin < current_->end;
    if (!input.is_cut())
        *current_ = std::move(extended);
    else if (!settings_.is_array() || !has_checksums)
        current_->is_truncated = true;
    table().save(*current_);
}

}  // namespace mqb::file
