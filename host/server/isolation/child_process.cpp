#include "host/server/isolation/child_process.hpp"

#include "host/server/isolation/child_main.hpp"
#include "host/server/isolation/crash_report.hpp"
#include "host/server/routes/resident_memory.hpp"

#include <boost/asio/local/connect_pair.hpp>

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <list>
#include <utility>

namespace mqb::host {

namespace {

int checked(int result, const char* call) {
    if (result < 0) throw std::system_error(errno, std::generic_category(), call);
    return result;
}

// A copy with a number above those of the child, so that moving one there cannot replace another.
struct high_descriptor {
    high_descriptor(int of, int lowest) : number(checked(::fcntl(of, F_DUPFD_CLOEXEC, lowest), "fcntl")) {}
    high_descriptor(const high_descriptor&) = delete;
    ~high_descriptor() { ::close(number); }
    const int number;
};

// The child gets the descriptors with consecutive numbers from control_descriptor on.
pid_t spawn(const std::vector<int>& descriptors) {
    const int end = control_descriptor + static_cast<int>(descriptors.size());
    std::list<high_descriptor> sources;
    for (const int descriptor : descriptors) sources.emplace_back(descriptor, end);
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    int target = control_descriptor;
    for (const high_descriptor& source : sources) posix_spawn_file_actions_adddup2(&actions, source.number, target++);
    posix_spawn_file_actions_addclosefrom_np(&actions, end);
    // A signal for the whole process group must not end the child before it can ignore it.
    posix_spawnattr_t attributes;
    posix_spawnattr_init(&attributes);
    sigset_t blocked;
    sigemptyset(&blocked);
    for (const int signal : signals_for_the_host) sigaddset(&blocked, signal);
    posix_spawnattr_setsigmask(&attributes, &blocked);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
    std::string name = "mqbridge", argument = isolated_route_argument;
    const std::array<char*, 3> arguments{name.data(), argument.data(), nullptr};
    pid_t id = 0;
    const int error = ::posix_spawn(&id, "/proc/self/exe", &actions, &attributes, arguments.data(), environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    if (error != 0) throw std::system_error(error, std::generic_category(), "posix_spawn");
    return id;
}

}  // namespace

child_process::child_process(boost::asio::io_context& control, const std::vector<int>& copies) : socket_(control), crashes_(control) {
    boost::asio::local::stream_protocol::socket their_socket{control}, their_crashes{control};
    boost::asio::local::connect_pair(socket_, their_socket);
    boost::asio::local::connect_pair(crashes_, their_crashes);
    const std::unique_ptr<int, void (*)(int*)> file{new int{checked(::memfd_create("mqbridge-route", MFD_CLOEXEC), "memfd_create")},
                                                    [](int* open) { ::close(*open), delete open; }};
    checked(::ftruncate(*file, sizeof(shared_memory)), "ftruncate");
    memory_ = map_shared_memory(*file);
    std::vector<int> descriptors{their_socket.native_handle(), their_crashes.native_handle(), *file};
    for (const int copy : copies) descriptors.push_back(copy);
    id_ = spawn(descriptors);
}

void child_process::listen(std::function<void(std::string_view)> on_line, std::function<void()> on_closed) {
    on_line_ = std::move(on_line);
    on_closed_ = std::move(on_closed);
    await_input();
}

void child_process::await_input() {
    socket_.async_wait(boost::asio::socket_base::wait_read, [weak = weak_from_this()](const boost::system::error_code& failed) {
        const auto self = weak.lock();
        if (failed || !self || self->id_ == 0) return;
        self->read_some() == input::closed ? self->on_closed_() : self->await_input();
    });
}

child_process::input child_process::read_some() {
    constexpr std::size_t longest_line = 64 << 20;
    std::array<char, 64 << 10> part;
    const ssize_t size = ::recv(socket_.native_handle(), part.data(), part.size(), MSG_DONTWAIT);
    if (size <= 0) return size < 0 && (errno == EAGAIN || errno == EINTR) ? input::none : input::closed;
    std::size_t begin = 0, end = received_.size();
    received_.append(part.data(), static_cast<std::size_t>(size));
    for (; (end = received_.find('\n', end)) != std::string::npos; begin = ++end)
        on_line_(std::string_view{received_}.substr(begin, end - begin));
    received_.erase(0, received_.size() - begin > longest_line ? std::string::npos : begin);
    return input::more;
}

void child_process::send(const std::string& line) {
    const bool was_idle = unsent_.empty();
    unsent_ += line;
    if (was_idle) write_some();
}

void child_process::write_some() {
    const ssize_t size = ::send(socket_.native_handle(), unsent_.data(), unsent_.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (size < 0 && errno != EAGAIN && errno != EINTR) return unsent_.clear();
    if (size > 0) unsent_.erase(0, static_cast<std::size_t>(size));
    if (unsent_.empty()) return;
    socket_.async_wait(boost::asio::socket_base::wait_write, [weak = weak_from_this()](const boost::system::error_code& failed) {
        if (const auto self = weak.lock(); self && !failed) self->write_some();
    });
}

void child_process::kill() const noexcept {
    if (id_ != 0) ::kill(id_, SIGKILL);
}

std::optional<std::string> child_process::reap() {
    int status = 0;
    if (::waitpid(id_, &status, WNOHANG) == 0) return std::nullopt;
    id_ = 0;
    while (read_some() == input::more) {}
    if (std::string report = crash_report(); !report.empty()) return report;
    if (!WIFSIGNALED(status)) return "its process exited with code " + std::to_string(WEXITSTATUS(status));
    const char* const name = ::sigabbrev_np(WTERMSIG(status));
    return "its process was ended by " + (name != nullptr ? "SIG" + std::string{name} : "signal " + std::to_string(WTERMSIG(status)));
}

std::string child_process::crash_report() {
    std::array<char, 1024> text;
    const ssize_t size = ::recv(crashes_.native_handle(), text.data(), text.size(), MSG_DONTWAIT);
    const std::string_view line{text.data(), size > 0 ? static_cast<std::size_t>(size) : 0};
    const crash_report_parts report = parse_crash_report(line);
    crash_location_ = report.location;
    return std::string{report.cause};
}

std::uint64_t child_process::resident_bytes() const { return resident_bytes_of(std::to_string(id_)); }

}  // namespace mqb::host
