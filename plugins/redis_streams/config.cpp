#include "config.hpp"

#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/broker/failover.hpp>
#include <mqb/sdk/broker/start_position.hpp>
#include <mqb/sdk/source_metadata.hpp>

#include <climits>

namespace mqb::redis_streams {

namespace {

constexpr broker::scheme schemes[] = {{"redis", 6379},      {"rediss", 6379, true}, {"valkey", 6379},       {"valkeys", 6379, true},
                                      {"redis-list", 6379}, {"redis_list", 6379},   {"redis-pubsub", 6379}, {"redis_pubsub", 6379}};

bool is_unix_url(std::string_view text) noexcept { return text.starts_with("redis+unix:///") || text.starts_with("valkey+unix:///"); }

}  // namespace

server::server(const std::string& text) : url(is_unix_url(text) ? "localhost" + text.substr(text.find(":///") + 3) : text, schemes) {
    if (is_unix_url(text))
        socket_path = '/' + path;
    else
        database = path;
    for (const auto& [key, value] : parameters) {
        if (key != "db") throw sdk::bad_config("url: the parameter ", broker::quoted(key), " is unknown; only db is supported");
        database = value;
    }
    if (!database.empty() && !broker::number_in<std::uint32_t>(database))
        throw sdk::bad_config(
            "url: the path must be a database number; select the stream with the option `stream`, or set `list` or `channel`");
}

std::vector<server> server_settings::servers() const {
    check_shared();
    std::vector<server> all;
    for (const std::string& one : is_unix_url(url) ? std::vector{url} : broker::split_servers(url)) all.emplace_back(one);
    return all;
}

void server_settings::warn_of_server_risks(sdk::host_ref host) const {
    for (const server& one : servers()) warn_of_exposure(host, one, password || one.password);
}

void config::check(std::uint32_t side) const {
    static_cast<void>(servers());
    broker::check_name_field(name_option(), stream, side);
    if (payload_field == id_field) throw sdk::bad_config("payload_field: ", id_field, " holds the message id; choose another name");
    if (start && read_from_start == true) throw sdk::bad_config("start: cannot be combined with read_from_start");
    static_cast<void>(start_id());
}

config config::in_route(const sdk::context& made) const {
    config out = *this;
    out.source_metadata = source_metadata || sdk::environment_asks_for_source();
    warn_of_server_risks(made.host());
    return out;
}

std::string config::start_id() const {
    std::string text = start.value_or(read_from_start.value_or(true) ? "earliest" : "latest");
    if (text == "earliest" || text == "latest") return text == "latest" ? "$" : "0-0";
    if (entry_id::parse(text)) return text;
    const auto time = broker::parse_rfc3339(text);
    if (!time || time->ms() <= 0)
        throw sdk::bad_config(
            "start: must be earliest, latest, an entry id such as 1767225600000-0, or a time such as 2026-01-31T10:00:00Z",
            base::time_fault_note(text));
    return entry_id{static_cast<std::uint64_t>(time->ms() - 1), UINT64_MAX}.text();
}

std::string default_consumer_name(const sdk::context& made) {
    if (made.directory().empty()) return "mqbridge-" + broker::unique_name();
    char machine[HOST_NAME_MAX + 1] = {};
    ::gethostname(machine, sizeof machine - 1);
    const std::string identity =
        sdk::join(static_cast<const char*>(machine), '\n', made.directory(), '\n', made.route(), '\n', made.path());
    return "mqbridge-" + broker::hex_of(sdk::id_from_text(identity).data());
}

std::optional<entry_id> entry_id::parse(std::string_view text) noexcept {
    const std::size_t dash = text.find('-');
    if (dash == std::string_view::npos) return {};
    const auto time = broker::number_in<std::uint64_t>(text.substr(0, dash)),
               number = broker::number_in<std::uint64_t>(text.substr(dash + 1));
    return time && number ? std::optional(entry_id{*time, *number}) : std::nullopt;
}

}  // namespace mqb::redis_streams
