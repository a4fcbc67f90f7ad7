#include "host/config/shared_positions.hpp"

#include <mqb/base/credential_names.hpp>

#include <algorithm>

namespace mqb::config {

namespace {

constexpr std::string_view local_source_prefix = "local:";

// A source is any text with URLs in it, and the first one may lack a scheme.
void erase_logins(std::string& source) {
    std::size_t start = 0;
    while (true) {
        const std::string_view rest = std::string_view{source}.substr(start);
        const std::string_view authority = rest.substr(0, rest.find_first_of("/? "));
        const std::string_view login = authority.substr(0, authority.rfind('@') + 1);
        if (start != 0 || login.find(':') != std::string_view::npos) source.erase(start, login.size());
        const std::size_t scheme_end = source.find("://", start);
        if (scheme_end == std::string::npos) return;
        start = scheme_end + 3;
    }
}

// Covers queries and connection strings.
void erase_credential_parameters(std::string& source) {
    for (std::size_t sign = source.find('='); sign != std::string::npos; sign = source.find('=', sign + 1)) {
        const std::size_t start = source.find_last_of("?&; ", sign) + 1;
        const std::string name = source.substr(start, sign - start);
        if (name != "user" && !base::is_credential_name(name, base::credential_use::shown_parameter)) continue;
        const std::size_t end = std::min(source.find_first_of("&; \"", sign), source.size());
        source.erase(sign + 1, end - sign - 1);
    }
}

struct position_user {
    const planned_route* route;
    const reader_position* reader;
};

void report_sharing(const position_user& first, const reader_position& second, bool is_same_route, findings& found) {
    const reader_position& other = *first.reader;
    const std::string partner = is_same_route ? other.path : "the route " + first.route->definition.name;
    const std::string sharing = "shares the position \"" + second.name + "\" with " + partner;
    const std::string advice = (is_same_route ? "; give each input its own " : "; give each route its own ") + second.option;
    const bool has_selections = !second.selection.empty() && !other.selection.empty();
    if (has_selections && second.selection != other.selection)
        found.error(second.at, second.path,
                    sharing + ", but selects " + second.selection + " instead of " + other.selection +
                        ", so each would discard the messages of the other" + advice);
    else if (second.is_default || other.is_default)
        found.error(second.at, second.path,
                    sharing + " by default, so each would get only a part of the messages" + advice +
                        ", or write this name in both if that is intended");
}

}  // namespace

bool is_local(const reader_position& reader) noexcept { return reader.source.starts_with(local_source_prefix); }

std::string without_credentials(std::string source) {
    erase_logins(source);
    erase_credential_parameters(source);
    return source;
}

std::string source_identity(const reader_position& reader) {
    return without_credentials(reader.source.substr(is_local(reader) ? local_source_prefix.size() : 0));
}

void check_shared_positions(const std::vector<planned_route>& routes, findings& found) {
    std::map<std::pair<std::string, std::string>, position_user> users;  // by source and name
    for (const planned_route& route : routes)
        for (const reader_position& reader : route.positions) {
            if (!route.is_enabled || reader.name.empty() || is_local(reader)) continue;
            const auto first = users.try_emplace({source_identity(reader), reader.name}, position_user{&route, &reader}).first;
            const bool is_same_route = first->second.route == &route;
            const bool is_sibling = route.definition.input.type == "fanin" && first->second.reader->path != reader.path;
            found.in_route(route.definition.name);
            if (!is_same_route || is_sibling) report_sharing(first->second, reader, is_same_route, found);
        }
    found.in_route("");
}

}  // namespace mqb::config
