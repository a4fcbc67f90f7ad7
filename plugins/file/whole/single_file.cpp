#include "single_file.hpp"

#include <filesystem>

#include <sys/stat.h>

#include "checkpoint/read_mark.hpp"
#include "files/directories.hpp"
#include "output/rolled_files.hpp"
#include "small_file.hpp"
#include "types/message_types.hpp"

#include <mqb/base/files.hpp>

namespace mqb::file::whole {

single_file::single_file(output_context& context, const sdk::context& route)
    : context_(context), path_(context.settings.path), is_stream_(path_ == standard_output),
      expects_end_(route.drains() && context.is_one_shot && !is_stream_ && route.path() == "output"),
      old_format_(make_format(route, context.settings, MQB_SIDE_PUBLISHER)) {
    const std::string& name = context.settings.format.name();
    if (is_stream_ && !context.is_one_shot)
        throw sdk::bad_config("path: standard output gets ", name,
                              " only when the input has ended, so a crash would lose acknowledged messages; write to a file, or use "
                              "--drain with an input that keeps no position");
    if (!context.has_end)
        context.host.warning("file target '", path_, "': the ", name,
                             " file appears only when the route stops; set `rolling` to get files while it runs");
}

void single_file::open() {
    if (is_open_) return;
    if (is_stream_) {
        open_for_stream();
    } else {
        journal_.emplace(hidden_beside(path_, ".journal"));
        check_lock(journal_->open(), path_);
        check_name_is_free();
        recover();
    }
    is_open_ = true;
    has_failed_ = false;
}

// Both files lose their names at once, so a crash leaves nothing.
void single_file::open_for_stream() {
    const std::string directory = create_temporary_directory();
    journal_.emplace(directory + "/journal");
    check_write(journal_->open(), journal_->path());
    staged_.emplace(directory + "/output");
    std::filesystem::remove_all(directory);
}

// An empty file, such as mktemp creates, only reserves the name.
void single_file::check_name_is_free() const {
    struct stat status {};
    if (::lstat(path_.c_str(), &status) != 0) return;
    if (S_ISREG(status.st_mode) && status.st_size == 0) return;
    const std::string problem = sdk::join("file target '", path_, "' already exists and was not changed, because ",
                                          context_.settings.format.name(), " cannot be appended to; ");
    if (journal_->is_empty()) throw sdk::bad_config(problem, "remove it, use another path, or set `rolling`");
    throw sdk::bad_config(problem, "move it away and run again to write the records that are kept in '", journal_->path(), "'",
                          context_.is_one_shot ? sdk::join(" to '", path_, ".interrupted-TIME'") : "");
}

void single_file::recover() {
    if (const std::uint64_t size = journal_->repair(); size > 0)
        context_.host.warning("file target '", path_, "': ", size, " bytes of a partial batch were removed from its journal");
    if (journal_->is_empty()) return;
    has_old_records_ = context_.is_one_shot;
    if (has_old_records_) return;
    rebuild();
    context_.host.info("file target '", path_, "': continuing with the records of an interrupted run");
}

// The input starts again, so the old records would be repeated. They are kept because it may not have them any more.
// This waits for the first message, because `check --connect` looks like such a route too.
void single_file::set_old_records_aside() {
    const std::string name = set_aside();
    has_old_records_ = false;
    replayed_count_ = 0;
    context_.host.warning("file target '", path_, "' starts again; the records of an interrupted run were saved as '", name, "'");
}

// A conversion that fails or is stopped leaves the name free for the next attempt.
bool single_file::may_be_cut_short() const { return expects_end_ && !context_.has_input_ended; }

std::string single_file::set_aside() {
    const auto now_ms = static_cast<std::int64_t>(context_.host.wall() / 1'000'000);
    std::string name = sdk::join(path_, ".interrupted-", rolling_time(now_ms));
    complete_staged();
    staged_->sync();
    rename_staged(name);
    check_write(base::sync_directory_of(name), name);
    journal_->clear();
    return name;
}

void single_file::add(const sdk::send_call& call) {
    // Keeps the total time linear. Rebuilding early still matters, because the shutdown timeout limits a rebuild at the end.
    constexpr std::uint64_t max_replays_per_record = 3;
    if (has_old_records_) set_old_records_aside();
    if (published_) withdraw();
    if (!encoder_) rebuild();
    for (const sdk::message_view message : call) add_message(call, message);
    if (is_trial_ && replayed_count_ <= max_replays_per_record * record_count_) rebuild();
    journal_->commit(context_.syncs_batches && !is_stream_);
    confirm_accepted(call);
    message_count_ += call.size();
    has_failed_ = false;
}

void single_file::add_message(const sdk::send_call& call, const sdk::message_view& message) {
    if (context_.refuse_oversized(call, message.index())) return;
    const std::string_view notation = types::notation_in(message.metadata());
    const append_result result = append(message.text(), notation);
    if (result.outcome == append_outcome::accepted) return journal_->add(message.text(), notation);
    const std::string place = context_.is_one_shot ? sdk::join("record ", message_count_ + message.index() + 1, ": ") : "";
    refuse_record(call, message.index(), path_, sdk::join(place, result.reason));
}

void single_file::start_encoder(file_encoder::write_function output) {
    encoder_.emplace(has_old_records_ ? *old_format_ : *context_.file_format, path_, std::move(output), write_mode::rewritable);
}

append_result single_file::append(std::string_view payload, std::string_view notation) {
    append_result result = encoder_->append(payload, notation);
    if (result.outcome == append_outcome::needs_new_file) {
        const auto ignore_bytes = [](std::string_view) { return 0; };
        is_trial_ = true;
        start_encoder(ignore_bytes);
        result = encoder_->append(payload, notation);
    }
    if (result.outcome == append_outcome::accepted) ++record_count_;
    return result;
}

// After a restart, the schema widens again during the first replay.
void single_file::rebuild() {
    if (is_trial_) context_.host.info("file target '", path_, "': the schema has changed, so the earlier records are encoded again");
    replay();
    if (is_trial_) replay();
    if (is_trial_) throw sdk::bad_config("file target '", path_, "': the format cannot put these records into one file; set `rolling`");
}

void single_file::replay() {
    if (!staged_) staged_.emplace(path_);
    encoder_.reset();
    staged_->clear();
    start_encoder(write_to(staged_->descriptor()));
    is_trial_ = false;
    record_count_ = 0;
    append_result result;
    const bool is_complete = journal_->replay([&](std::string_view payload, std::string_view notation) {
        if (context_.is_cancelled) throw sdk::failure(sdk::status::cancelled, "the file was still being encoded");
        result = append(payload, notation);
        return result.outcome == append_outcome::accepted;
    });
    replayed_count_ += record_count_;
    if (is_complete) return;
    throw sdk::bad_config("file target '", path_, "': record ", record_count_ + 1, " of '", journal_->path(), "' no longer fits (",
                          result.reason, "); run again with `format_options` that accept it, or remove the journal to give up its records");
}

void single_file::finish() {
    if (!is_open_ || may_be_cut_short()) return;
    if (has_old_records_) set_old_records_aside();
    if (!published_) {
        complete_staged();
        const file_look look = look_at_open(staged_->descriptor()).value_or(file_look{});
        if (is_stream_) {
            copy_to_stream();
        } else {
            if (context_.syncs) staged_->sync();
            check_name_is_free();
            if (const auto placeholder = look_at_path(path_); placeholder && placeholder->size == 0) ::unlink(path_.c_str());
            rename_staged(path_);
        }
        published_ = look;
    }
    if (!is_stream_) context_.sync_name(path_);
    has_failed_ = false;
}

void single_file::complete_staged() {
    if (!encoder_ || is_trial_) rebuild();
    encoder_->finish();
    encoder_.reset();
}

void single_file::rename_staged(const std::string& name) {
    check_write(files::rename_to_new(staged_->path(), name, files::new_name::is_private), name);
    staged_->mark_renamed();
    staged_.reset();
}

// A failure is permanent, because a stream cannot be rolled back.
void single_file::copy_to_stream() const try {
    for (std::uint64_t offset = 0;;) {
        const std::string bytes = bytes_at(staged_->descriptor(), offset, 256 << 10);
        if (bytes.empty()) return;
        check_write(base::write_all(STDOUT_FILENO, bytes), path_);
        offset += bytes.size();
    }
} catch (const sdk::failure& error) { throw sdk::bad_config(error.what()); }

void single_file::withdraw() {
    if (is_stream_) throw sdk::bad_config("a message arrived after the file on standard output was finished; write to a file instead");
    const file_look current = look_at_path(path_).value_or(file_look{});
    const bool is_ours = current.inode == published_->inode && current.size == published_->size && current.changed == published_->changed;
    if (is_ours && ::unlink(path_.c_str()) != 0) check_write(errno, path_);
    check_name_is_free();
    published_.reset();
    context_.host.info("file target '", path_, "': more messages arrived after it was finished, so it is written again");
}

void single_file::discard() noexcept {
    encoder_.reset();
    if (journal_) journal_->roll_back();
    has_failed_ = true;
}

// The host does not flush a route that has only recovered a journal.
void single_file::close() {
    if (!is_open_ || is_stream_ || has_old_records_ || journal_->is_empty()) return;
    if (has_failed_)
        return context_.host.error("file target '", path_, "' was not finished; the next run recovers its records from '", journal_->path(),
                                   "'");
    if (may_be_cut_short()) {
        const std::string name = set_aside();
        return context_.host.warning("file target '", path_, "' is incomplete, so its records were saved as '", name, "'");
    }
    finish();
    journal_->remove();
}

}  // namespace mqb::file::whole
