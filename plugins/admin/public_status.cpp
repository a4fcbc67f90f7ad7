#include "public_status.hpp"

#include <boost/json/value.hpp>

#include <algorithm>
#include <cctype>
#include <set>
#include <string>

namespace mqb::admin {

namespace {

// Empty unless it is a string.
std::string_view status_text_at(const boost::json::value& route, std::string_view pointer) {
    boost::system::error_code missing;
    const boost::json::value* const found = route.find_pointer(pointer, missing);
    return found != nullptr && found->is_string() ? std::string_view(found->get_string()) : std::string_view();
}

// As in "output.fanout[1]".
bool is_path_in_route(std::string_view text) {
    const auto is_allowed = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || std::string_view("_.[]").contains(c); };
    return (text.starts_with("input") || text.starts_with("output") || text.starts_with("steps[")) && std::ranges::all_of(text, is_allowed);
}

// Endpoints report a failure to connect as "cannot connect to ADDRESS: REASON". Only paths may precede it, because a server's response can
// contain the same words. What steps append to it is left out. Empty for any other error.
std::string_view connection_failure_in(std::string_view error) {
    std::string_view rest = error;
    while (!rest.starts_with("cannot connect to ")) {
        const std::size_t end = rest.find(": ");
        if (end == std::string_view::npos || !is_path_in_route(rest.substr(0, end))) return {};
        rest.remove_prefix(end + 2);
    }
    return error.substr(0, error.find(';'));
}

// The errors that concern a connection, a lease or a route that has not read anything.
std::set<std::string, std::less<>> harmless_errors(const boost::json::value& route) {
    std::set<std::string, std::less<>> errors;
    const std::string_view state = status_text_at(route, "/state");
    const std::string_view cause = status_text_at(route, "/cause");
    const bool is_waiting = state == "reconnecting" || state == "starting" || state == "standby";
    if (is_waiting || cause == state || cause.starts_with("blocked in ") || route.as_object().contains("never_connected"))
        errors.emplace(cause);
    if (status_text_at(route, "/stall/waits_for") == "connection") errors.emplace(status_text_at(route, "/stall/error"));
    return errors;
}

}  // namespace

void hide_message_errors(boost::json::value& route, bool has_token) {
    boost::json::object& fields = route.as_object();
    fields.erase("warnings");
    fields.erase("warning_times");
    if (boost::json::value* const tables = fields.if_contains("tables")) {
        for (boost::json::value& table : tables->as_array()) {
            table.as_object()["reason"] = "";
            table.as_object().erase("result");
        }
    }
    const std::string hidden =
        std::string("an error that may quote a message; see it with mqbridge status") + (has_token ? " or with the token" : "");
    const auto harmless = harmless_errors(route);
    for (const char* const pointer : {"/cause", "/stall/error", "/waiting/error", "/health/error"}) {
        const std::string_view error = status_text_at(route, pointer);
        if (error.empty() || harmless.contains(error)) continue;
        const std::string failure(connection_failure_in(error));
        route.at_pointer(pointer) = failure.empty() ? hidden : failure;
    }
}

}  // namespace mqb::admin
