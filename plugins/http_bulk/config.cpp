#include "config.hpp"

namespace mqb::http_bulk {

http_sink::server config::server() const {
    http_sink::server destination = http_sink::parse_servers(url);
    if (!destination.url.starts_with(scheme)) return destination;
    const std::string rest = destination.url.substr(scheme.size());
    if (rest.starts_with("://") || rest.starts_with("s://")) destination.url = "http" + rest;
    if (rest.starts_with('+')) destination.url = rest.substr(1);
    return destination;
}

void config::check(std::uint32_t side) const {
    http_sink::check_url("url", server().url);
    check_client(server());
    // Route files of mq-bridge may have an Authorization header beside `auth`, which then replaces it.
    http_sink::settings credentials = static_cast<const http_sink::settings&>(*this);
    credentials.headers.clear();
    auth.check_with(credentials, server());
    if (side == MQB_SIDE_CONSUMER) {
        if (!server().other_hosts.empty()) throw sdk::bad_config("url: an input takes one server, not a list");
        if (!read) throw sdk::bad_config("read: required on an input");
    } else if (query) {
        if (upsert || update || remove) throw sdk::bad_config("query: excludes upsert, update and delete");
        const bool applies_changes = operation || on_delete || on_truncate != "reject" || format != changes::format::row;
        if (applies_changes) throw sdk::bad_config("query: excludes format, operation, on_delete and on_truncate");
        query->check_query();
    } else {
        check_requests();
        if (on_delete == "delete" && !remove) throw sdk::bad_config("on_delete: requires the delete request");
        if (on_truncate == "delete" && !truncate)
            throw sdk::bad_config("on_truncate: http_bulk has no request that deletes all documents; use reject or ignore");
    }
}

}  // namespace mqb::http_bulk
