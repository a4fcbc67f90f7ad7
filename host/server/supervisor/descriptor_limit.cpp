#include "host/server/supervisor/descriptor_limit.hpp"

#include <mqb/base/descriptor_reserve.hpp>

#include <fmt/format.h>

#include <poll.h>

#include <array>
#include <span>
#include <system_error>

namespace mqb::host {

namespace {

// Some containers allow 2^30, and some programs visit every possible descriptor.
constexpr rlim_t most_raised_descriptors = rlim_t{1} << 20;
// Enough for the most demanding pair of bundled endpoints, each with one server.
constexpr rlim_t descriptors_per_route = 20;
constexpr rlim_t descriptors_of_host = 100;

rlimit current_descriptor_limit() noexcept {
    rlimit limit{};
    ::getrlimit(RLIMIT_NOFILE, &limit);
    return limit;
}

}  // namespace

void raise_descriptor_limit() noexcept {
    rlimit limit = current_descriptor_limit();
    const rlim_t ceiling = std::max(limit.rlim_cur, most_raised_descriptors);
    limit.rlim_cur = std::min(base::unreserved_descriptors(limit.rlim_max), ceiling);
    if (limit.rlim_cur != 0) ::setrlimit(RLIMIT_NOFILE, &limit);
}

// The kernel hands out the lowest free number, so one of the highest is open only if all below it once were.
bool are_descriptors_scarce() noexcept {
    const rlim_t limit = current_descriptor_limit().rlim_cur;
    std::array<pollfd, 32> storage{};
    const std::span<pollfd> highest{storage.data(), std::min<std::size_t>(storage.size(), limit / 8)};
    for (std::size_t i = 0; i < highest.size(); ++i) highest[i].fd = static_cast<int>(limit - 1 - i);
    if (::poll(highest.data(), highest.size(), 0) < 0) return false;
    return std::ranges::any_of(highest, [](const pollfd& one) { return (one.revents & POLLNVAL) == 0; });
}

// The text of ENFILE begins with that of EMFILE.
bool mentions_descriptor_shortage(std::string_view cause) {
    return cause.find(std::generic_category().message(EMFILE)) != std::string_view::npos;
}

std::string descriptor_limit_warning(std::size_t routes) {
    const rlimit limit = current_descriptor_limit();
    const bool is_raised = limit.rlim_cur >= base::unreserved_descriptors(limit.rlim_max);
    const rlim_t present = is_raised ? limit.rlim_max : limit.rlim_cur;
    const rlim_t estimate = descriptors_of_host + descriptors_per_route * routes;
    const rlim_t needed = std::max(estimate, 2 * present);
    return fmt::format(
        "the limit of {0} open files is too low for {1} route{2}; raise it to {3} with `ulimit -n {3}`, "
        "LimitNOFILE={3} in systemd or `--ulimit nofile={3}` for a container",
        present, routes, routes == 1 ? "" : "s", needed);
}

}  // namespace mqb::host
