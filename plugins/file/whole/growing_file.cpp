#include "growing_file.hpp"

#include <fcntl.h>

#include "file_look.hpp"
#include "small_file.hpp"
#include "staged_file.hpp"

#include <mqb/base/files.hpp>

namespace mqb::file::whole {

growing_file::~growing_file() {
    if (claim_.held() && claim_.read()) claim_.leave();
}

void growing_file::open() {
    if (path_ == standard_output) return;
    check_lock(claim_.take(), path_);
    open_repaired();
}

void growing_file::add(const sdk::send_call& call) {
    const std::string bytes = encode(call);
    if (path_ != standard_output)
        append(bytes);
    else if (const int error = base::write_all(STDOUT_FILENO, bytes); error != 0)
        throw sdk::bad_config("cannot write to standard output: ", std::generic_category().message(error));
    confirm_accepted(call);
}

// A failed sync is not retried: the system may have dropped the data, and the next sync would succeed.
void growing_file::finish() {
    if (!context_.syncs || context_.syncs_batches || !claim_.held()) return;
    const sdk::unique_fd file = open_repaired();
    if (const int error = ::fdatasync(file.get()) == 0 ? 0 : errno; error != 0)
        throw sdk::bad_config("cannot synchronise file target '", path_, "': ", std::generic_category().message(error),
                              "; the written data may not be on the disk");
    context_.sync_name(path_);
}

std::string growing_file::encode(const sdk::send_call& call) const {
    std::string bytes;
    const auto collect = [&bytes](std::string_view piece) {
        bytes += piece;
        return 0;
    };
    std::optional<file_encoder> encoder(std::in_place, *context_.file_format, path_, collect);
    for (const sdk::message_view message : call) {
        if (context_.refuse_oversized(call, message.index())) continue;
        append_result result = encoder->append(message);
        if (result.outcome == append_outcome::needs_new_file) {
            encoder->finish();
            encoder.emplace(*context_.file_format, path_, collect);
            result = encoder->append(message);
        }
        if (result.outcome != append_outcome::accepted) refuse_record(call, message.index(), path_, result.reason);
    }
    encoder->finish();
    return bytes;
}

// The path is opened for each batch, which follows an external rotation.
sdk::unique_fd growing_file::open_repaired() {
    sdk::unique_fd file(::open(path_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NONBLOCK, 0666));
    if (!file) check_write(errno, path_);
    const file_look look = look_at_open(file.get()).value_or(file_look{});
    if (!look.is_regular) throw sdk::bad_config("file target '", path_, "' is not a regular file");
    const auto batch = claim_.read();
    if (!batch) return file;
    if (batch->file == output_claim::id_of(file.get()) && batch->from < look.size) {
        if (::ftruncate(file.get(), static_cast<off_t>(batch->from)) != 0) check_write(errno, path_);
        context_.host.warning("file target '", path_, "': ", look.size - batch->from,
                              " bytes of a partial batch were removed from its end");
    }
    check_write(claim_.write(std::nullopt, context_.syncs_batches), claim_.path());
    return file;
}

void growing_file::append(std::string_view bytes) {
    const sdk::unique_fd file = open_repaired();
    const off_t size = ::lseek(file.get(), 0, SEEK_END);
    if (size < 0) check_write(errno, path_);
    const output_claim::place batch{static_cast<std::uint64_t>(size), output_claim::id_of(file.get())};
    check_write(claim_.write(batch, context_.syncs_batches), claim_.path());
    check_write(base::write_all(file.get(), bytes), path_);
    if (context_.syncs_batches && ::fdatasync(file.get()) != 0) check_write(errno, path_);
    if (context_.syncs_batches && size == 0) check_write(base::sync_directory_of(path_), path_);
    check_write(claim_.write(std::nullopt, context_.syncs_batches), claim_.path());
}

}  // namespace mqb::file::whole
