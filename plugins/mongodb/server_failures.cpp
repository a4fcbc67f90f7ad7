#include "server_failures.hpp"

#include <mqb/sdk/broker/tls_advice.hpp>
#include <mqb/sdk/text.hpp>

#include <utility>

namespace mqb::mongodb {

namespace {

// Empty unless the text has both.
std::string_view text_between(std::string_view text, std::string_view before, std::string_view after) {
    const std::size_t found = text.find(before);
    if (found == std::string_view::npos) return {};
    text.remove_prefix(found + before.size());
    const std::size_t end = text.find(after);
    return end == std::string_view::npos ? std::string_view() : text.substr(0, end);
}

std::string plain_reason(std::string_view cause) {
    if (cause.starts_with("connection refused") || cause.starts_with("Failed to connect")) return {};
    if (cause.starts_with("connection timeout")) return "Connection timed out";
    for (const std::string_view start : {"connection closed", "connection error", "socket ", "Failed to read", "Failed to send"})
        if (cause.starts_with(start))
            return "the server did not complete the MongoDB handshake; check the port" + sdk::broker::tls_port_advice();
    const bool lacks_tls = cause.starts_with("TLS handshake") && !cause.contains("ertificate") && !cause.contains("alert");
    return std::string(cause) + (lacks_tls ? sdk::broker::plain_port_advice("remove the option tls, and tls=true from url") : "");
}

// An entry reads "CAUSE", "CAUSE calling hello on 'ADDRESS'", "Failed to resolve 'HOST'" or "Failed to connect to target host: ADDRESS".
unreachable_server server_in(std::string_view entry) {
    constexpr std::string_view target = "Failed to connect to target host: ";
    if (entry.starts_with(target)) return {std::string(entry.substr(target.size())), {}};
    if (entry.starts_with("Failed to resolve")) return {std::string(text_between(entry, "'", "'")), "the host name cannot be resolved"};
    const std::size_t call = entry.rfind(" calling ");
    if (call == std::string_view::npos) return {{}, plain_reason(entry)};
    return {std::string(text_between(entry.substr(call), "'", "'")), plain_reason(entry.substr(0, call))};
}

}  // namespace

std::vector<unreachable_server> unreachable_servers_in(std::string_view text) {
    constexpr std::string_view separator = "] [";
    const std::size_t first = text.find('[');
    if (first == std::string_view::npos) return {};
    text.remove_prefix(first + 1);
    if (text.ends_with(']')) text.remove_suffix(1);
    std::vector<unreachable_server> servers;
    while (!text.empty()) {
        const std::size_t end = text.find(separator);
        unreachable_server server = server_in(text.substr(0, end));
        if (!server.address.empty() || !server.reason.empty()) servers.push_back(std::move(server));
        text.remove_prefix(end == std::string_view::npos ? text.size() : end + separator.size());
    }
    return servers;
}

// The text reads `not authorized on DATABASE to execute command { COMMAND: "COLLECTION", …`.
std::string actions_needed_by(std::string_view refusal) {
    constexpr std::pair<std::string_view, std::string_view> actions[] = {
        {"find", "the action find"},
        {"count", "the action find"},
        {"insert", "the action insert"},
        {"update", "the action update, and for an upsert also insert,"},
        {"delete", "the action remove"},
        {"findAndModify", "the actions find, update and insert"},
        {"create", "the action createCollection"},
        {"createIndexes", "the action createIndex"},
    };
    const std::string_view database = text_between(refusal, "not authorized on ", " to execute command { ");
    const std::string_view command = text_between(refusal, " to execute command { ", ": ");
    if (database.empty()) return {};
    const std::string object = sdk::join(" on ", database, '.', text_between(refusal, ": \"", "\""));
    if (command == "aggregate" && refusal.find("$changeStream") != std::string_view::npos)
        return "the actions find and changeStream" + object;
    for (const auto& [name, needed] : actions)
        if (name == command) return sdk::join(needed, object);
    return {};
}

}  // namespace mqb::mongodb
