#include "core/text/lenient_json.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/routes/report.hpp"
#include "host/tools/common/terminal.hpp"
#include "host/tools/control/status.hpp"
#include "host/tools/watch/commands.hpp"

#include <mqb/base/utf8.hpp>

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <poll.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>
#include <algorithm>
#include <csignal>
#include <iostream>
#include <numeric>
#include <sstream>

namespace mqb::host {

namespace {

using json_value = boost::json::value;

double top_number(const json_value& in, const std::string& pointer) {
    boost::system::error_code missing;
    const json_value* const found = in.find_pointer(pointer, missing);
    return found != nullptr && found->is_number() ? found->to_number<double>() : 0;
}

// What a route has done between two samples.
struct route_interval {
    [[nodiscard]] double increase(const std::string& pointer) const {
        return std::max(0.0, top_number(now, pointer) - top_number(before, pointer));
    }
    [[nodiscard]] std::string rate(const std::string& pointer) const { return fmt::format("{:.0f}", increase(pointer) / seconds); }

    // The upper bound of the bucket that contains the quantile.
    [[nodiscard]] std::string latency(double quantile, const boost::json::array& bounds) const {
        std::vector<double> counts;
        for (std::size_t i = 0; i <= bounds.size(); ++i) counts.push_back(increase(fmt::format("/details/latency/buckets/{}", i)));
        std::partial_sum(counts.begin(), counts.end(), counts.begin());
        if (counts.back() == 0) return "-";
        const auto bucket = static_cast<std::size_t>(std::ranges::lower_bound(counts, counts.back() * quantile) - counts.begin());
        const auto bound = bounds[std::min(bucket, bounds.size() - 1)].to_number<double>();
        return fmt::format("{}{:g}{}", bucket == bounds.size() ? '>' : '<', bound < 1 ? bound * 1000 : bound, bound < 1 ? "ms" : "s");
    }

    [[nodiscard]] std::string lag() const {
        const boost::json::object* const units = now.at("lag").if_object();
        if (units == nullptr) return "-";
        if (units->contains("messages")) return fmt::format("{:.0f}", top_number(now, "/lag/messages"));
        return size_in_words(static_cast<std::uint64_t>(top_number(now, "/lag/bytes")));
    }

    [[nodiscard]] const json_value& health() const { return core::lenient::member(now, "health"); }
    [[nodiscard]] bool needs_attention() const { return core::lenient::member(health(), "needs_attention") == true; }

    [[nodiscard]] std::string cause() const {
        const std::string reason = core::lenient::text(health(), "reason");
        const std::string error = core::lenient::text(health(), "error");
        return error.empty() ? reason : reason + ": " + error;
    }

    std::string name;
    const json_value &before, &now;
    double seconds;
};

// Shortens long route names, and then drops the least important columns until the table fits.
void fit_top_table(std::vector<std::vector<std::string>>& rows, std::size_t width) {
    const auto fits = [&] { return aligned(rows, 3).find('\n') <= width; };
    if (fits()) return;
    const std::size_t max_name = width * 2 / 5;
    for (auto& row : rows)
        if (row.front().size() > max_name) row.front() = fmt::format("{}...", base::utf8_prefix(row.front(), max_name - 3));
    for (const char* title : {"p50", "state", "retries/s", "in_flight", "p99", "in/s", "lag", "dead_letters", "out/s"}) {
        if (fits()) return;
        const auto index = std::ranges::find(rows.front(), title) - rows.front().begin();
        for (auto& row : rows) row.erase(row.begin() + index);
    }
}

// Indented, and on at most three lines so that one route cannot fill the screen.
std::string wrapped_cause(std::string_view cause, std::size_t width) {
    const std::size_t max_bytes = width - 2;
    std::string lines;
    for (int number = 1; !cause.empty(); ++number) {
        if (cause.size() <= max_bytes) return lines + fmt::format("  {}\n", cause);
        if (number == 3) return lines + fmt::format("  {}...\n", base::utf8_prefix(cause, max_bytes - 3));
        const std::string_view line = base::utf8_prefix(cause, std::min(cause.rfind(' ', max_bytes), max_bytes));
        lines += fmt::format("  {}\n", line);
        cause.remove_prefix(line.size());
        if (cause.starts_with(' ')) cause.remove_prefix(1);
    }
    return lines;
}

// 0 if the output is not a terminal.
std::size_t top_width() {
    if (!is_terminal(STDOUT_FILENO)) return 0;
    const std::size_t width = style_of_output().width;
    return width == 0 ? 80 : std::max<std::size_t>(width, 24);
}

std::string top_frame(const json_value& before, const json_value& now, std::size_t width) {
    const double seconds = top_number(now, "/host/details/clock_seconds") - top_number(before, "/host/details/clock_seconds");
    const boost::json::array& bounds = now.at_pointer("/host/details/bucket_bounds").as_array();
    std::vector<std::pair<std::pair<bool, double>, std::vector<std::string>>> ranked;
    for (const auto& entry : now.at("routes").as_object()) {
        const json_value* const earlier = before.at("routes").as_object().if_contains(entry.key());
        const route_interval route{harmless(entry.key_c_str()), earlier != nullptr ? *earlier : entry.value(), entry.value(), seconds};
        const auto total = [&](const char* pointer) { return fmt::format("{:.0f}", top_number(route.now, pointer)); };
        ranked.push_back(
            {{route.needs_attention(), route.increase("/received")},
             {route.name, core::lenient::text(route.health(), "value"), route.now.at("state").as_string().c_str(), route.rate("/received"),
              fmt::format("{:.0f}", (route.increase("/delivered") + route.increase("/replied")) / seconds), route.lag(),
              total("/in_flight"), route.latency(0.5, bounds), route.latency(0.99, bounds), route.rate("/details/retries"),
              total("/details/dead_letters/count"), harmless(route.cause())}});
    }
    std::stable_sort(ranked.begin(), ranked.end(), [](const auto& first, const auto& second) { return first.first > second.first; });
    std::vector<std::vector<std::string>> rows{
        {"route", "health", "state", "in/s", "out/s", "lag", "in_flight", "p50", "p99", "retries/s", "dead_letters"}};
    std::vector<std::string> causes{width == 0 ? "cause" : ""};
    for (auto& row : ranked) {
        causes.push_back(std::move(row.second.back()));
        row.second.pop_back();
        rows.push_back(std::move(row.second));
    }
    const auto troubled = std::ranges::count_if(ranked, [](const auto& row) { return row.first.first; });
    std::string frame =
        fmt::format("mqbridge {}, process {:.0f}, routes: {}, need attention: {}\n", now.at_pointer("/host/version").as_string().c_str(),
                    top_number(now, "/host/pid"), ranked.size(), troubled);
    if (width != 0) fit_top_table(rows, width);
    std::istringstream lines{aligned(rows, 3)};
    std::string line;
    for (const std::string& cause : causes) {
        std::getline(lines, line);
        if (width != 0)
            frame += line + '\n' + wrapped_cause(cause, width);
        else
            frame += cause.empty() ? fmt::format("{}\n", line) : fmt::format("{}  {}\n", line, cause);
    }
    return frame;
}

volatile std::sig_atomic_t is_top_interrupted = 0;

// On a terminal, frames replace each other and `q` quits. Otherwise they are appended.
class top_screen {
public:
    top_screen() {
        for (const int signal : {SIGINT, SIGTERM}) std::signal(signal, [](int) { is_top_interrupted = 1; });
        reads_keys_ = is_interactive_ && ::tcgetattr(STDIN_FILENO, &saved_) == 0;
        if (!reads_keys_) return;
        termios unbuffered = saved_;
        unbuffered.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO);
        ::tcsetattr(STDIN_FILENO, TCSANOW, &unbuffered);
    }
    top_screen(const top_screen&) = delete;
    top_screen& operator=(const top_screen&) = delete;
    ~top_screen() {
        if (reads_keys_) ::tcsetattr(STDIN_FILENO, TCSANOW, &saved_);
    }

    void show(const std::string& frame) const {
        if (!is_interactive_) return void(std::cout << frame << std::endl);
        winsize size{};
        ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size);
        std::istringstream lines{frame};
        std::string text = "\033[H\033[?7l", line;  // home, and cut long lines off
        for (int row = 1; row < (size.ws_row == 0 ? 24 : size.ws_row) && std::getline(lines, line); ++row) text += "\033[K" + line + '\n';
        std::cout << text << "\033[?7h\033[J" << std::flush;
    }

    // False if the user quits.
    [[nodiscard]] bool wait(double seconds) const {
        pollfd keyboard{reads_keys_ ? STDIN_FILENO : -1, POLLIN, 0};
        if (is_top_interrupted == 0 && ::poll(&keyboard, 1, static_cast<int>(seconds * 1000)) > 0) {
            char key = 0;
            if (::read(STDIN_FILENO, &key, 1) != 1 || key == 'q') return false;
        }
        return is_top_interrupted == 0;
    }

private:
    const bool is_interactive_ =
        is_terminal(STDOUT_FILENO) && std::getenv("TERM") != nullptr && std::string_view{std::getenv("TERM")} != "dumb";
    bool reads_keys_ = false;
    termios saved_{};
};

}  // namespace

int top(const top_options& options) {
    const host_client host{options.place, "top"};
    const top_screen screen;
    json_value before;
    for (std::uint64_t frames = 0; std::cout.good(); ++frames) {
        std::string answer;
        if (const int code = host.ask(R"({"do":"details"})", answer); code != exit_done) return code;
        json_value now = boost::json::parse(answer);
        if (!options.routes.empty() && !select_routes(now.at("routes").as_object(), options.routes, "top")) return exit_failed;
        if (frames > 0) screen.show(top_frame(before, now, top_width()));
        before = std::move(now);
        if ((frames > 0 && frames == options.count) || !screen.wait(options.interval)) return exit_done;
    }
    return exit_failed;
}

}  // namespace mqb::host
