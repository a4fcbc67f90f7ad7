#include "timed_series.hpp"

#include <filesystem>

#include "output/target.hpp"
#include "small_file.hpp"

#include <mqb/base/files.hpp>

namespace mqb::file::whole {

timed_series::timed_series(output_context& context, std::string_view state_directory) : file_series(context) {
    if (context.settings.path.has_tokens() && context.file_format->can_learn() && !state_directory.empty())
        newest_note_ = sdk::join(state_directory, "/newest-file");
}

void timed_series::open() {
    if (!has_schema_ && !newest_note_.empty()) has_schema_ = learn_from(read_small_file(newest_note_).value_or(""));
    if (context_.settings.path.has_tokens()) return;
    create_directories_of(context_.settings.path);
    const staged_file permission_check(context_.settings.path);
}

bool timed_series::find_key(const record& entry, std::string& path) {
    const sdk::path_template& pattern = context_.settings.path;
    if (!pattern.has_tokens()) {
        if (path.empty()) path = context_.settings.path_text();
        return true;
    }
    mqb_message message;
    mqb_message_copy(&entry.call.raw().messages, entry.index, &message);
    std::string problem;
    if (context_.host.render(pattern.tokens(), message, path)) {
        constexpr std::size_t timestamp_bytes = 21;
        problem = why_no_path(path, timestamp_bytes);
        if (problem.empty()) return true;
    } else {
        problem = context_.host.why_not_rendered(pattern.tokens(), message);
    }
    entry.call.refused(entry.index, sdk::join("file target: ", problem));
    return false;
}

std::size_t timed_series::write_file(const std::string& path, std::span<const record> records) {
    std::optional<staged_file> file;
    try {
        create_directories_of(path);
        file.emplace(path);
    } catch (const sdk::failure& error) {
        if (error.answer != sdk::status::bad_config || !context_.settings.path.has_tokens()) throw;
        for (const record& entry : records) entry.call.refused(entry.index, error.what());
        return records.size();
    }
    select_path(path);
    file_encoder encoder(*context_.file_format, path, write_to(file->descriptor()));
    std::size_t count = 0;
    bool has_records = false;
    for (const record& entry : records) {
        const append_result result = encoder.append(entry.message());
        if (result.outcome == append_outcome::needs_new_file && count > 0) break;
        if (result.outcome == append_outcome::accepted)
            has_records = true;
        else
            refuse_record(entry.call, entry.index, path, result.reason);
        ++count;
    }
    if (!has_records) return count;
    encoder.finish();
    publish(*file);
    for (const record& entry : records.first(count)) entry.confirm();
    return count;
}

// A directory that can never be created is reported when the file is opened.
void timed_series::create_directories_of(const std::string& path) const {
    const int error = create_parents(path, context_.syncs);
    if (files::may_pass(error)) check_write(error, path);
}

void timed_series::select_path(const std::string& path) {
    if (path != path_) {
        files_.emplace(path);
        files_->look();
        path_ = path;
    }
    if (!has_schema_) learn_from(files_->newest());
    has_schema_ = true;
}

void timed_series::publish(staged_file& file) {
    if (context_.syncs) file.sync();
    check_write(files_->roll_from(file.path(), static_cast<std::int64_t>(context_.host.wall() / 1'000'000)), path_);
    file.mark_renamed();
    context_.sync_name(path_);

    const auto warn_of = [this](int error, std::string_view problem) {
        if (error != 0) context_.host.warning("file target '", path_, "': ", problem, ": ", std::generic_category().message(error));
    };
    if (!newest_note_.empty()) {
        const std::string newest = std::filesystem::absolute(files_->newest()).string();
        warn_of(replace_small_file(newest_note_, newest, false), "cannot write to the state directory, so a restart may change the schema");
    }
    if (const std::uint64_t keep = context_.settings.rolling.keep; keep > 0)
        warn_of(files_->remove_beyond(keep), "an old file cannot be removed");
}

}  // namespace mqb::file::whole
