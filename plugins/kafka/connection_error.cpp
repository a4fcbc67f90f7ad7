#include "connection_error.hpp"

namespace mqb::kafka {

namespace {

constexpr std::string_view field_separator = ": ";

// All of the text if it lacks the separator.
std::string_view after_last(std::string_view text, std::string_view separator) {
    const std::size_t start = text.rfind(separator);
    return start == std::string_view::npos ? text : text.substr(start + separator.size());
}

// Takes "[PROTOCOL://]HOST:PORT[/ID]: " from the front, and returns HOST:PORT. Takes and returns nothing if the report begins otherwise.
std::string_view take_broker_address(std::string_view& report) {
    const std::size_t end = report.find(field_separator);
    if (end == std::string_view::npos) return {};
    std::string_view address = after_last(report.substr(0, end), "://");
    address = address.substr(0, address.find('/'));
    if (address.find(':') == std::string_view::npos || address.find(' ') != std::string_view::npos) return {};
    report.remove_prefix(end + field_separator.size());
    return address;
}

std::string_view plain_reason(std::string_view reason) {
    const auto has = [&](std::string_view part) { return reason.find(part) != std::string_view::npos; };
    const bool is_dropped = is_dropped_by_broker(reason);
    reason = reason.substr(0, reason.rfind(" (after "));  // the library's state and its count of repeats
    if (reason.empty()) return "no broker responds";
    if (reason.starts_with("Connect to ") || reason.starts_with("Failed to connect to ") || reason.starts_with("Failed to resolve "))
        return after_last(reason, field_separator);
    if (reason.starts_with("Connection setup timed out")) return "Connection timed out";
    if (has("ApiVersion")) return "the server did not respond as a Kafka broker; check the port";
    if (has("might require SASL authentication")) return "the broker closed the connection; check whether it needs a login";
    if (is_dropped) return "the broker closed the connection";
    return reason;
}

}  // namespace

bool is_dropped_by_broker(std::string_view report) {
    return report.find("Disconnected") != std::string_view::npos && report.find(" in state UP") != std::string_view::npos;
}

std::string connection_error(std::string_view report, std::string_view bootstrap_servers) {
    const std::size_t name_end = report.find(field_separator);
    const bool names_role = report.starts_with("GroupCoordinator") || report.starts_with("TxnCoordinator");
    if (names_role && name_end != std::string_view::npos) report.remove_prefix(name_end + field_separator.size());
    const std::string_view address = take_broker_address(report);
    std::string text = "cannot connect to ";
    text += address.empty() ? bootstrap_servers : address;
    text += field_separator;
    text += plain_reason(report);
    return text;
}

}  // namespace mqb::kafka
