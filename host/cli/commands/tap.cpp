#include "host/cli/commands/commands.hpp"
#include "host/cli/commands/dlq_text.hpp"
#include "host/cli/commands/live_commands.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <iostream>
#include <thread>

namespace mqb::host {

namespace {

std::string tapped_line(const boost::json::object& message) {
    std::string line = "(null)";
    if (const boost::json::value* const encoded = message.if_contains("payload_base64"))
        line = std::string{"(base64) "} + encoded->as_string().c_str();
    else if (const boost::json::string* const text = message.at("payload").if_string())
        line = harmless({text->data(), text->size()});
    if (message.at("truncated").as_bool()) line += "… (" + size_in_words(message.at("size").to_number<std::uint64_t>()) + ')';
    return line;
}

}  // namespace

int tap(const tap_options& options) {
    using clock = std::chrono::steady_clock;
    const host_client host{options.place, "tap"};
    std::string health;
    if (const int code = host.ask(R"({"do":"health"})", health); code != exit_done) return code;
    const boost::json::value states = boost::json::parse(health).at("routes");
    if (const boost::json::value* const state = states.as_object().if_contains(options.route);
        state != nullptr && *state != "running" && *state != "draining")
        std::cerr << "mqbridge tap: the route's state is " << state->as_string().c_str() << "; waiting for messages\n";
    const clock::time_point began = clock::now();
    clock::time_point second_began = began;
    std::uint64_t left = options.limit, left_this_second = options.rate;
    while (left > 0 && (options.timeout == 0 || clock::now() - began < std::chrono::duration<double>{options.timeout})) {
        if (left_this_second == 0) std::this_thread::sleep_until(second_began + std::chrono::seconds{1});
        if (clock::now() - second_began >= std::chrono::seconds{1}) {
            second_began = clock::now();
            left_this_second = options.rate;
        }
        const boost::json::object request{
            {"do", "tap"}, {"route", options.route}, {"count", std::min(left, left_this_second)}, {"max_bytes", options.max_bytes}};
        std::string answer;
        if (const int code = host.ask(boost::json::serialize(request), answer); code != exit_done) return code;
        const boost::json::value sample = boost::json::parse(answer);
        for (const boost::json::value& message : sample.at("messages").as_array()) {
            std::cout << (options.json ? boost::json::serialize(message) : tapped_line(message.as_object())) << '\n';
            --left;
            --left_this_second;
        }
        if (!std::cout.flush()) return exit_failed;
    }
    return exit_done;
}

}  // namespace mqb::host
