// mqbridge skip: shows the message that blocks a route, or makes it a dead letter.
#include "core/text/lenient_json.hpp"
#include "host/server/exit_code.hpp"
#include "host/tools/common/route_selection.hpp"
#include "host/tools/common/terminal.hpp"
#include "host/tools/control/commands.hpp"

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include <iostream>

namespace mqb::host {

namespace {

void print_front(const std::string& route, const boost::json::value& response) {
    namespace lenient = core::lenient;
    const boost::json::value& message = lenient::member(response, "message");
    const auto print_field = [](std::string_view name, const std::string& value) {
        if (!value.empty()) std::cout << fmt::format("  {:<11}{}\n", name, harmless(value));
    };
    const bool is_skipped = lenient::member(response, "skipped") == true;
    const std::string cut = lenient::member(message, "truncated") == true ? "..." : "";
    const std::string base64 = lenient::text(message, "payload_base64");
    std::cout << route << (is_skipped ? ": this message is now a dead letter\n" : ": this message is in front\n");
    print_field("id", lenient::text(message, "id"));
    print_field("size", fmt::format("{} bytes", lenient::number(message, "size")));
    print_field("waits for", lenient::text(response, "waits_for"));
    print_field("error", lenient::text(response, "last_error"));
    for (const boost::json::value& entry : lenient::items(message, "metadata"))
        print_field("metadata", lenient::text(entry, "key") + '=' + lenient::text(entry, "value"));
    print_field(base64.empty() ? "payload" : "base64", lenient::text(message, "payload") + base64 + cut);
    if (!is_skipped) print_field("remedy", lenient::text(response, "remedy"));
}

}  // namespace

int skip_message(const skip_options& options) {
    constexpr std::chrono::seconds patience{30};  // the route answers within 20
    if (options.ids.size() > 1) {
        std::cerr << "mqbridge skip: give one id, that of the message in front\n";
        return exit_bad_input;
    }
    const std::string id = options.ids.empty() ? "" : options.ids.front();
    const host_client client{options.place, "skip"};
    const auto route = one_selected_route(client, options.route, "skip");
    if (!route) return route.error();
    const boost::json::object request{{"do", "skip"}, {"route", *route}, {"message_id", id}};
    std::string answer;
    const int code = client.ask(boost::json::serialize(request), answer, patience);
    if (code != exit_done) return code;
    if (options.json)
        std::cout << answer << '\n';
    else
        print_front(*route, core::lenient::parse(answer));
    return std::cout.flush() ? exit_done : exit_failed;
}

}  // namespace mqb::host
