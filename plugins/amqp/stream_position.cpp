#include "stream_position.hpp"

#include <fcntl.h>
#include <filesystem>

namespace mqb::amqp {

namespace {

using kind = broker::start_position::kind;
constexpr std::size_t line_size = 32;

[[noreturn]] void fail(const std::string& path) {
    throw sdk::bad_config("cannot store the stream position in '", path, "': ", std::generic_category().message(errno));
}

std::string line_at(const std::string& lines, std::size_t index) {
    const std::string line = lines.substr(index * line_size, line_size);
    return line.substr(0, line.find_last_not_of(" \n") + 1);
}

std::optional<broker::start_position> position_in(std::string_view line) {
    const std::vector<std::string> words = broker::split(line, ' ');
    const std::int64_t number = words.size() == 2 ? broker::number_in<std::int64_t>(words[1]).value_or(-1) : -1;
    if (number < 0 || line.size() >= line_size || (words[0] != "offset" && words[0] != "time")) return {};
    return broker::start_position{words[0] == "offset" ? kind::offset : kind::time, number, {number, 0}};
}

}  // namespace

stream_position::stream_position(const sdk::context& made, const config& with) : host_(made.host()), config_(with), route_(made.route()) {
    if (made.directory().empty()) return;
    const std::string identity = sdk::join("stream ", config_.servers().front().path, '/', config_.queue);
    path_ = sdk::join(made.directory(), "/stream-", broker::hex_of(sdk::id_from_text(identity).data()));
}

std::string stream_position::read() const {
    std::string lines(2 * line_size, ' ');
    const sdk::unique_fd file(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file && errno == ENOENT) return lines;
    if (!file || ::pread(file.get(), lines.data(), lines.size(), 0) < 0) fail(path_);
    return lines;
}

void stream_position::load() {
    const std::string lines = read();
    const std::string position = line_at(lines, 0);
    saved_ = position.empty() ? broker::start_position::parse(config_.start.value_or("earliest")) : position_in(position);
    if (!saved_) throw sdk::unusable_checkpoint(route_, sdk::join("the stream position in '", path_, "' is damaged"));
    if (position.empty() || saved_->from != kind::offset) return;
    stored_offset_ = {saved_->offset, std::nullopt};
    const std::vector<std::string> words = broker::split(line_at(lines, 1), ' ');
    if (words.size() == 2 && broker::number_in<std::int64_t>(words[0]) == saved_->offset)
        stored_offset_->predecessor = broker::number_in<std::uint32_t>(words[1]);
}

void stream_position::log_start() const {
    const std::string position = line_at(read(), 0);
    if (position.empty())
        return host_.info("the stream \"", config_.queue, "\" has no saved position, so the input starts at ",
                          config_.start.value_or("earliest"));
    host_.info("the stream \"", config_.queue, "\" resumes at its saved position, ", position,
               config_.start ? ", which overrides start" : "");
}

amqp_field_value_t stream_position::resume() {
    if (!saved_) load();
    if (!std::exchange(has_logged_start_, true)) log_start();
    if (saved_->from == kind::earliest) return {AMQP_FIELD_KIND_UTF8, {.bytes = bytes_of("first")}};
    if (saved_->from == kind::offset) return {AMQP_FIELD_KIND_I64, {.i64 = saved_->offset}};
    if (saved_->from == kind::time) return {AMQP_FIELD_KIND_TIMESTAMP, {.u64 = static_cast<std::uint64_t>(saved_->time.seconds)}};
    // If no message arrives before a restart, the next run must not skip those that are published meanwhile.
    save_time(static_cast<std::int64_t>(host_.wall() / 1'000'000'000));
    if (file_) ::fdatasync(file_.get());
    return {AMQP_FIELD_KIND_UTF8, {.bytes = bytes_of("next")}};
}

void stream_position::save_time(std::int64_t seconds) {
    saved_ = {kind::time, 0, {seconds, 0}};
    stored_offset_.reset();
    write(sdk::join("time ", seconds));
}

void stream_position::save(const stream_offset& next) {
    if (stored_offset_ == next) return;
    saved_ = {kind::offset, next.offset};
    stored_offset_ = next;
    write(sdk::join("offset ", next.offset), next.predecessor ? sdk::join(next.offset, ' ', *next.predecessor) : "");
}

void stream_position::write(std::string lines, std::string_view second_line) {
    if (!is_persistent()) return;
    if (!file_) {
        std::error_code ignored;
        std::filesystem::create_directories(std::filesystem::path(path_).parent_path(), ignored);
        file_ = sdk::unique_fd(::open(path_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    }
    lines.resize(line_size, ' ');
    lines.back() = '\n';
    lines += second_line;
    lines.resize(2 * line_size, ' ');
    lines.back() = '\n';
    if (!file_ || ::pwrite(file_.get(), lines.data(), lines.size(), 0) != std::ssize(lines)) fail(path_);
}

sdk::checkpoint_reports stream_position::handle(const sdk::checkpoint_request& request) {
    const bool may_be_stream = config_.queue_type ? config_.queue_type == "stream" : !config_.create;
    if (!is_persistent() || !may_be_stream) return {};
    if (request.action == sdk::checkpoint_action::set) {
        const std::string wanted = request.position.find(' ') == std::string::npos ? "offset " + request.position : request.position;
        if (!position_in(wanted))
            throw sdk::rejected("a stream position is the next offset to read, as `N` or `offset N`, or `time SECONDS`");
        write(wanted);
        if (::fdatasync(file_.get()) != 0) fail(path_);
    }
    if (request.action == sdk::checkpoint_action::reset && ::unlink(path_.c_str()) != 0 && errno != ENOENT) fail(path_);
    sdk::checkpoint_report report{.name = std::string(std::string_view(config_.queue)), .location = sdk::join("the file '", path_, '\'')};
    const std::string position = line_at(read(), 0);
    if (position_in(position))
        report.position = position;
    else if (!position.empty())
        report.problem = "it is damaged";
    return {report};
}

}  // namespace mqb::amqp
