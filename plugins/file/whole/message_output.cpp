#include "message_output.hpp"

#include <mqb/base/files.hpp>

#include "file_look.hpp"
#include "held_file.hpp"
#include "output/target.hpp"
#include "output/write_failure.hpp"
#include "small_file.hpp"

namespace mqb::file::whole {
namespace {

constexpr std::string_view staged_payload_prefix = ".mqbridge-";

std::string unsynced_text(const shared_sync::failure& failed) {
    std::string text;
    sdk::append_as_utf8(failed.text + "; the written data may not be on the disk", text);
    return text;
}

}  // namespace

message_output::message_output(const sdk::context& context, config settings)
    : sdk::blocking_publisher(context), context_(context, std::move(settings)), path_(context_.settings.path_text()) {
    keep_order_of_retries();
    for (const std::string& text : context_.settings.warnings()) host().warning("file target '", path_, "': ", text);
}

message_output::~message_output() {
    if (const auto failed = deferred_.commit(false)) host().error(unsynced_text(*failed));
}

sdk::promises message_output::promise(const config& /*settings*/) { return sdk::promises{}.ordered().ordered_retry(); }

void message_output::connect() {
    if (!context_.settings.path.has_tokens()) check_write(create_directories(), path_);
}

sdk::status message_output::send(sdk::send_call& call) {
    changed_directories_.clear();
    const sdk::status answer = write_messages(call);
    if (syncs_at_end()) return sync_deferred(call, answer);
    return context_.syncs ? sync_directories(call, answer) : answer;
}

// A long run also syncs on the way, which bounds the list of its files, and lets the last sync fit into the shutdown timeout.
sdk::status message_output::sync_deferred(const sdk::send_call& call, sdk::status answer) {
    constexpr std::uint64_t max_bytes = 64 << 20;
    if (!call.flushes() && deferred_.path_count() < shared_sync::max_paths && deferred_bytes_ < max_bytes) return answer;
    deferred_bytes_ = 0;
    const auto failed = deferred_.commit(false);
    if (!failed) return answer;
    for (std::uint32_t index = 0; index < call.size(); ++index) call.unsent(index);
    return call.fail(sdk::status::bad_config, unsynced_text(*failed));
}

// The files of a batch share the sync of their directory. That of a file which is already gone is synchronised all the same, because it
// may have been removed just before a crash. Writing a file again only replaces it.
sdk::status message_output::sync_directories(const sdk::send_call& call, sdk::status answer) const {
    for (const std::string& directory : changed_directories_) {
        const int error = base::sync_directory_of(directory);
        if (error == 0 || error == ENOENT) continue;
        for (std::uint32_t index = 0; index < call.size(); ++index) call.unsent(index);
        std::string reason;
        sdk::append_as_utf8(sdk::join("cannot synchronise the directory '", directory.empty() ? "." : directory,
                                      "': ", std::generic_category().message(error)),
                            reason);
        return call.fail(files::may_pass(error) ? sdk::status::retry : sdk::status::bad_config, reason);
    }
    return answer;
}

sdk::status message_output::write_messages(const sdk::send_call& call) {
    const bool is_templated = context_.settings.path.has_tokens();
    for (std::uint32_t index = 0; index < call.size(); ++index) {
        if (should_stop()) return sdk::status::cancelled;
        const files::file_action action = files::action_for(call[index], context_.settings.on_delete);
        if (action == files::file_action::refuse) {
            call.refused(index, files::tombstone_refusal);
            continue;
        }
        if (action == files::file_action::skip) {
            call.done(index);
            continue;
        }
        if (context_.refuse_oversized(call, index)) continue;
        if (const std::string fault = choose_path(call[index]); !fault.empty()) {
            call.refused(index, sdk::join("file target: ", fault));
            continue;
        }
        const bool removes = action == files::file_action::remove;
        const int error = removes ? remove_file() : write_payload(call[index].text());
        if (error == 0) {
            changed_directories_.insert(path_.substr(0, path_.rfind('/') + 1));
            call.done(index);
            ++written_;
            if (written_ == 2 && !is_templated)
                host().warning("each message replaces '", path_, "'; to keep all, use a template such as ${metadata:filename}");
            continue;
        }
        std::string reason;
        sdk::append_as_utf8(sdk::join(removes ? "cannot delete '" : "cannot write '", path_, "': ", std::generic_category().message(error)),
                            reason);
        if (files::may_pass(error)) {
            mark_unwritten(call, index, error, reason);
            return call.fail(sdk::status::retry, reason);
        }
        if (!is_templated || error == EROFS) return call.fail(sdk::status::bad_config, reason);
        call.refused(index, reason);
    }
    return sdk::status::done;
}

std::string message_output::choose_path(sdk::message_view message) {
    const sdk::path_template& pattern = context_.settings.path;
    if (!pattern.has_tokens()) return {};
    if (!host().render(pattern.tokens(), message.raw(), path_)) {
        const std::string reason = host().why_not_rendered(pattern.tokens(), message.raw());
        return reason.empty() ? "a value in its path is missing or cannot be used in a file name" : reason;
    }
    const std::string_view name = std::string_view(path_).substr(path_.rfind('/') + 1);
    if (name.starts_with(staged_payload_prefix)) return sdk::join("its name has the reserved prefix ", staged_payload_prefix);
    return std::string(why_no_path(path_, 0));
}

int message_output::create_directories() {
    if (syncs_at_end()) deferred_.add_missing_parents(path_);
    return create_parents(path_, context_.syncs_batches);
}

// The staged name follows from the final one, so a redelivery reuses what a crash has left. Its lock keeps two writers apart.
int message_output::write_payload(std::string_view payload) {
    if (const auto existing = look_at_path(path_); existing && !existing->is_regular) return EEXIST;
    const std::size_t name_start = path_.rfind('/') + 1;
    held_file staged(sdk::join(path_.substr(0, name_start), staged_payload_prefix, checksum(path_.substr(name_start)), ".tmp"));
    int error = staged.take();
    if (error == ENOENT) error = create_directories();
    if (error == 0) error = staged.take();
    if (error != 0) return error;
    if (::ftruncate(staged.descriptor(), 0) != 0) return errno;
    error = base::write_all(staged.descriptor(), payload);
    if (error != 0) return error;
    if (context_.syncs_batches && ::fdatasync(staged.descriptor()) != 0) return errno;
    if (std::rename(staged.path().c_str(), path_.c_str()) != 0) return errno;
    if (syncs_at_end()) {
        deferred_.add_closed(path_, output_claim::id_of(staged.descriptor()));
        deferred_.add_name(path_);
        deferred_bytes_ += payload.size();
    }
    staged.leave();
    return 0;
}

int message_output::remove_file() {
    if (const auto existing = look_at_path(path_); existing && !existing->is_regular) return EEXIST;
    if (syncs_at_end()) deferred_.add_name(path_);
    return ::unlink(path_.c_str()) == 0 || errno == ENOENT ? 0 : errno;
}

}  // namespace mqb::file::whole
