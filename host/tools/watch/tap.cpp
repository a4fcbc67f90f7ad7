#include "host/server/exit_code.hpp"
#include "host/tools/common/route_selection.hpp"
#include "host/tools/common/terminal.hpp"
#include "host/tools/watch/commands.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <iostream>
#include <thread>
#include <utility>

namespace mqb::host {

namespace {

std::string tapped_field(const boost::json::object& from, const char* key) {
    const boost::json::value* const found = from.if_contains(key);
    return found == nullptr ? std::string{} : harmless({found->as_string().data(), found->as_string().size()});
}

std::string tapped_event(const boost::json::object& message) {
    if (const boost::json::value* const before = message.if_contains("before"))
        return "(before) " + tapped_line(before->as_object()) + "\n(after)  " + tapped_line(message);
    const std::string event = tapped_field(message, "event");
    if (event != "dropped" && event != "failed") return tapped_line(message);
    const std::string reason = tapped_field(message, "reason");
    return '(' + event + " at " + tapped_field(message, "point") + (reason.empty() ? "" : ": ") + reason + ") " + tapped_line(message);
}

// Says once for each cause that the condition may have missed a message.
class condition_notices {
public:
    void print(const boost::json::object& response) {
        if (response.contains("warning") && !std::exchange(has_warned_, true))
            std::cerr << "mqbridge tap: messages for which the condition fails are left out: " << tapped_field(response, "warning") << '\n';
        if (response.contains("hint")) std::cerr << "mqbridge tap: --when: " << tapped_field(response, "hint") << '\n';
        if (response.at("incomplete").as_bool() && !std::exchange(is_incomplete_, true))
            std::cerr << "mqbridge tap: some messages were too frequent or too large to be examined, so matches may be missing\n";
    }

private:
    bool has_warned_ = false, is_incomplete_ = false;
};

}  // namespace

int tap(const tap_options& options) {
    using clock = std::chrono::steady_clock;
    const host_client host{options.place, "tap"};
    const auto route = one_selected_route(host, options.route, "tap");
    if (!route) return route.error();
    std::string health;
    if (const int code = host.ask(R"({"do":"health"})", health); code != exit_done) return code;
    const boost::json::value states = boost::json::parse(health).at("routes");
    if (const boost::json::value* const state = states.as_object().if_contains(*route);
        state != nullptr && *state != "running" && *state != "draining")
        std::cerr << "mqbridge tap: the route's state is " << state->as_string().c_str() << "; waiting for messages\n";
    const clock::time_point began = clock::now();
    clock::time_point second_began = began;
    std::uint64_t left = options.limit, left_this_second = options.rate;
    boost::json::object request{{"do", "tap"},      {"route", *route},      {"max_bytes", options.max_bytes},
                                {"at", options.at}, {"show", options.show}, {"when", options.when}};
    const bool needs_session = !options.at.empty() || !options.show.empty() || !options.when.empty();
    condition_notices notices;
    while (left > 0 && (options.timeout == 0 || clock::now() - began < std::chrono::duration<double>{options.timeout})) {
        if (left_this_second == 0) std::this_thread::sleep_until(second_began + std::chrono::seconds{1});
        if (clock::now() - second_began >= std::chrono::seconds{1}) {
            second_began = clock::now();
            left_this_second = options.rate;
        }
        request["count"] = std::min(left, left_this_second);
        std::string answer;
        if (const int code = host.ask(boost::json::serialize(request), answer); code != exit_done) return code;
        const boost::json::value sample = boost::json::parse(answer);
        if (needs_session && !sample.as_object().contains("session")) {
            std::cerr << "mqbridge tap: the host is of an earlier release without --at, --show and --when; restart it\n";
            return exit_failed;
        }
        if (needs_session) request["session"] = sample.at("session");
        if (!options.when.empty()) notices.print(sample.as_object());
        for (const boost::json::value& message : sample.at("messages").as_array()) {
            std::cout << (options.json ? boost::json::serialize(message) : tapped_event(message.as_object())) << '\n';
            --left;
            --left_this_second;
        }
        if (!std::cout.flush()) return exit_failed;
    }
    return exit_done;
}

}  // namespace mqb::host
