// mqbridge snapshot: asks the input of a running route to read existing data again.
#include "host/server/exit_code.hpp"
#include "host/tools/common/route_selection.hpp"
#include "host/tools/common/terminal.hpp"
#include "host/tools/control/commands.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <iostream>

namespace mqb::host {

namespace {

int request_snapshot_of(const std::string& route, const snapshot_options& options, const host_client& client) {
    boost::json::array tables;
    for (const std::string& table : options.tables) tables.emplace_back(table);
    const boost::json::object request{{"do", "snapshot"}, {"route", route}, {"tables", tables}};
    std::string answer;
    if (const int code = client.ask(boost::json::serialize(request), answer); code != exit_done) return code;
    const boost::json::value response = boost::json::parse(answer);
    for (const boost::json::value& table : response.at("tables").as_array())
        std::cout << route << ": a snapshot of " << harmless(table.as_string().c_str()) << " is scheduled\n";
    return std::cout.flush() ? exit_done : exit_failed;
}

}  // namespace

int request_snapshot(const snapshot_options& options) {
    const host_client client{options.place, "snapshot"};
    return for_selected_routes(client, options.route, "snapshot",
                               [&](const std::string& route) { return request_snapshot_of(route, options, client); });
}

}  // namespace mqb::host
