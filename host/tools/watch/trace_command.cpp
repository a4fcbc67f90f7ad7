#include "host/tools/watch/commands.hpp"

#include "core/route/table_report.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/plans/state_option.hpp"
#include "host/server/tracing/trace_report.hpp"
#include "host/tools/common/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <iostream>
#include <set>

namespace mqb::host {

namespace {

namespace fields = core::table_report;

void print_trace_row(std::string_view label, const std::string& text) {
    if (!text.empty()) std::cout << fmt::format("  {:<15} {}\n", label, harmless(text));
}

std::string trace_step(const boost::json::value& step) {
    const std::string name = fields::text(step, "name");
    return fmt::format("{} ({}{})", fields::text(step, "path"), fields::text(step, "type"),
                       name.empty() ? "" : fmt::format(" \"{}\"", name));
}

std::string trace_headline(const boost::json::value& entry) {
    std::string line = fmt::format("{}  {}", fields::text(entry, "time"), fields::text(entry, "route"));
    if (fields::member(entry, "replay") == true) line += " (replay)";
    if (fields::member(entry, "part") == true) line += " (part)";
    line += ": " + fields::text(entry, "outcome");
    const boost::json::value& step = fields::member(entry, "step");
    return step.is_null() ? line : fmt::format("{} at {}", line, trace_step(step));
}

std::string trace_position(const boost::json::value& position) {
    std::string line;
    if (!position.is_object()) return line;
    for (const auto& part : position.get_object())
        line += fmt::format("{}{}={}", line.empty() ? "" : " ", part.key_c_str(), fields::text(position, part.key()));
    return line;
}

void print_trace_destination(const boost::json::value& destination) {
    const std::uint64_t delivered = fields::number(destination, "delivered");
    const std::uint64_t failed = fields::number(destination, "failed");
    std::string line = fields::text(destination, "type");
    if (const std::string address = fields::text(destination, "address"); !address.empty()) line += ' ' + address;
    line += fmt::format(" ({})", fields::text(destination, "path"));
    if (delivered + failed > 1) line += fmt::format(": {} delivered, {} failed", delivered, failed);
    print_trace_row(delivered == 0 ? "failed to reach" : "delivered to", line);
}

void print_trace_entry(const boost::json::value& entry) {
    std::cout << harmless(trace_headline(entry)) << '\n';
    print_trace_row("sender's id", fields::text(entry, "sender_id"));
    print_trace_row("correlation id", fields::text(entry, "correlation_id"));
    print_trace_row("key", fields::text(entry, "key"));
    const bool is_shared = fields::member(entry, "shared_id") == true;
    print_trace_row("id", fields::text(entry, "id") + (is_shared ? " (shared with another message in flight)" : ""));
    print_trace_row("received", fmt::format("{} from {}", fields::text(entry, "received_at"), fields::text(entry, "source")));
    print_trace_row("position", trace_position(fields::member(entry, "position")));
    const bool is_redelivered = fields::number(entry, "delivery_count") > 1;
    print_trace_row("attempts", fmt::format("{}{}", fields::number(entry, "attempts"), is_redelivered ? ", after a redelivery" : ""));
    for (const boost::json::value& step : fields::items(entry, "passed_failures"))
        print_trace_row("failed at", trace_step(step) + ", and was passed on");
    for (const boost::json::value& destination : fields::items(entry, "destinations")) print_trace_destination(destination);
    if (const boost::json::value& letter = fields::member(entry, "dead_letter"); !letter.is_null()) {
        print_trace_row("error", fields::text(letter, "error"));
        print_trace_row("dead letter", fmt::format("mqbridge dlq show {}", fields::number(letter, "id")));
    }
    std::cout << '\n';
}

void print_trace(const boost::json::value& report, const std::string& value, const std::string& route) {
    for (const boost::json::value& entry : fields::items(report, "entries")) print_trace_entry(entry);
    const std::string scope = route.empty() ? "" : fmt::format(" of the route \"{}\"", harmless(route));
    if (fields::items(report, "entries").empty())
        std::cout << fmt::format("No entry{} has the id or key \"{}\".\n", scope, harmless(value));
    if (fields::member(report, "more") == true) std::cout << "Only the latest entries are shown.\n";
    if (const std::string since = fields::text(report, "since"); !since.empty()) std::cout << "The journal begins at " << since << ".\n";
    for (const boost::json::value& gap : fields::items(report, "gaps")) {
        std::cout << "Entries may be missing";
        for (const char* const end : {"from", "until"})
            if (const std::string time = fields::text(gap, end); !time.empty()) std::cout << ' ' << end << ' ' << time;
        std::cout << ": " << harmless(fields::text(gap, "reason")) << ".\n";
    }
}

void print_other_routes(const boost::json::value& report) {
    std::set<std::string> routes;
    for (const boost::json::value& entry : fields::items(report, "entries")) routes.insert(harmless(fields::text(entry, "route")));
    if (!routes.empty()) std::cout << fmt::format("Other routes have entries for it: {}.\n", fmt::join(routes, ", "));
}

}  // namespace

int trace_message(const trace_options& options) {
    state_place place;
    if (!read_state_place(options.place.files, options.place.state_dir, place)) return exit_bad_input;
    const scrubber clean{place.secrets};
    const auto fail = [&](const std::string& text, int code) {
        std::cerr << "mqbridge trace: " << clean.clean(text) << '\n';
        return code;
    };
    const auto path = find_state_directory(options.place.state_dir, place.from_files);
    if (!path) return fail(path.error().text, exit_bad_input);
    if (const auto directory = state::state_directory::visit(*path); !directory) return fail(directory.error().text, exit_failed);

    const auto server = find_state_server(place);
    if (!server) return fail(server.error().text, exit_bad_input);
    state::set_process_server(*server);

    const std::string text = trace_report(*path, options.value, options.route, clean);
    const boost::json::value report = fields::parse(text);
    if (const std::string error = fields::text(report, "error"); !error.empty()) return fail(error, exit_bad_input);
    if (options.json) std::cout << text << '\n';
    if (fields::member(report, "enabled") != true)
        return fail(path->string() +
                        " has no journal; add `journal: {}` at the top level of the route file. "
                        "`mqbridge dlq list --search` finds dead letters without it",
                    exit_failed);
    if (!options.json) print_trace(report, clean.clean(options.value), options.route);
    if (!fields::items(report, "entries").empty()) return exit_done;
    if (!options.json && !options.route.empty()) print_other_routes(fields::parse(trace_report(*path, options.value, {}, clean)));
    return exit_failed;
}

}  // namespace mqb::host
