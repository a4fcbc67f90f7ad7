#include "stream_position.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

#include <fcntl.h>
#include <filesystem>

namespace mqb::amqp {

namespace {

using kind = broker::start_position::kind;
constexpr std::size_t line_size = 32;

[[noreturn]] void fail(const std::string& path) {
    throw sdk::bad_config("cannot store the stream position in '", path, "': ", std::generic_category().message(errno));
}

}  // namespace

void stream_position::load() {
    saved_ = broker::start_position::parse(config_.start.value_or("earliest"));
    std::string line(line_size, ' ');
    if (is_persistent()) {
        std::error_code ignored;
        std::filesystem::create_directories(directory_, ignored);
        const std::string identity = sdk::join("stream ", config_.servers().front().path, '/', config_.queue);
        path_ = sdk::join(directory_, "/stream-", broker::hex_of(sdk::id_from_text(identity).data()));
        file_ = sdk::unique_fd(::open(path_.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
        if (!file_ || ::pread(file_.get(), line.data(), line.size(), 0) < 0) saved_.reset(), fail(path_);
    }
    const std::vector<std::string> words = broker::split(line, ' ');
    const auto number = broker::number_in<std::int64_t>(words[1]);
    if (number && (words[0] == "offset" || words[0] == "time")) {
        is_stored_offset_ = words[0] == "offset";
        saved_ = {is_stored_offset_ ? kind::offset : kind::time, *number, {*number, 0}};
    } else if (!words[0].empty()) {
        saved_.reset();
        throw sdk::bad_config("the stream position in '", path_,
                              "' is damaged: delete the file to read from the position in the option start");
    }
}

amqp_field_value_t stream_position::resume() {
    if (!saved_) load();
    unsettled_.clear();
    next_.reset();
    if (saved_->from == kind::earliest) return {AMQP_FIELD_KIND_UTF8, {.bytes = bytes_of("first")}};
    if (saved_->from == kind::offset) return {AMQP_FIELD_KIND_I64, {.i64 = saved_->offset}};
    if (saved_->from == kind::time) return {AMQP_FIELD_KIND_TIMESTAMP, {.u64 = static_cast<std::uint64_t>(saved_->time.seconds)}};
    // If no message arrives before a restart, the next run must not skip those that are published meanwhile.
    saved_ = {kind::time, 0, {static_cast<std::int64_t>(host_.wall() / 1'000'000'000), 0}};
    write(sdk::join("time ", saved_->time.seconds));
    if (file_) ::fdatasync(file_.get());
    return {AMQP_FIELD_KIND_UTF8, {.bytes = bytes_of("next")}};
}

void stream_position::delivered(std::uint64_t tag, std::int64_t offset) {
    if (!next_ && is_stored_offset_ && offset < saved_->offset) {
        saved_->offset = 0;
        is_stored_offset_ = false;
        write("offset 0");
        throw sdk::disconnected("the stream \"", config_.queue, "\" is shorter than the stored position: reading it from its beginning");
    }
    if (!next_ && is_stored_offset_ && offset > saved_->offset)
        broker::report_gap(host_,
                           sdk::join("the stream \"", config_.queue, "\" discarded the offsets from ", saved_->offset, " to ", offset - 1,
                                     " before they were read"),
                           offset - saved_->offset);
    unsettled_.emplace_hint(unsettled_.end(), tag, offset);
    next_ = offset + 1;
}

void stream_position::save() {
    if (!next_) return;
    const std::int64_t offset = unsettled_.empty() ? *next_ : unsettled_.begin()->second;
    if (is_stored_offset_ && saved_->offset == offset) return;
    saved_ = {kind::offset, offset};
    is_stored_offset_ = true;
    write(sdk::join("offset ", offset));
}

void stream_position::write(std::string line) {
    line.resize(line_size, ' ');
    line.back() = '\n';
    if (file_ && ::pwrite(file_.get(), line.data(), line.size(), 0) != std::ssize(line)) fail(path_);
}

}  // namespace mqb::amqp
