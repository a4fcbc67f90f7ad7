#include "host/tools/watch/commands.hpp"

#include "core/text/lenient_json.hpp"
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

namespace lenient = core::lenient;

void print_trace_row(std::string_view label, const std::string& text) {
    if (!text.empty()) std::cout << fmt::format("  {:<15} {}\n", label, harmless(text));
}

std::string trace_step(const boost::json::value& step) {
    const std::string name = lenient::text(step, "name");
    return fmt::format("{} ({}{})", lenient::text(step, "path"), lenient::text(step, "type"),
                       name.empty() ? "" : fmt::format(" \"{}\"", name));
}

std::string trace_headline(const boost::json::value& entry) {
    std::string line = fmt::format("{}  {}", lenient::text(entry, "time"), lenient::text(entry, "route"));
    if (lenient::member(entry, "replay") == true) line += " (replay)";
    if (lenient::member(entry, "part") == true) line += " (part)";
    line += ": " + lenient::text(entry, "outcome");
    const boost::json::value& step = lenient::member(entry, "step");
    return step.is_null() ? line : fmt::format("{} at {}", line, trace_step(step));
}

std::string trace_position(const boost::json::value& position) {
    std::string line;
    if (!position.is_object()) return line;
    for (const auto& part : position.get_object())
        line += fmt::format("{}{}={}", line.empty() ? "" : " ", part.key_c_str(), lenient::text(position, part.key()));
    return line;
}

void print_trace_destination(const boost::json::value& destination) {
    const std::uint64_t delivered = lenient::number(destination, "delivered");
    const std::uint64_t failed = lenient::number(destination, "failed");
    std::string line = lenient::text(destination, "type");
    if (const std::string address = lenient::text(destination, "address"); !address.empty()) line += ' ' + address;
    line += fmt::format(" ({})", lenient::text(destination, "path"));
    if (delivered + failed > 1) line += fmt::format(": {} delivered, {} failed", delivered, failed);
    print_trace_row(delivered == 0 ? "failed to reach" : "delivered to", line);
}

void print_trace_entry(const boost::json::value& entry) {
    std::cout << harmless(trace_headline(entry)) << '\n';
    print_trace_row("sender's id", lenient::text(entry, "sender_id"));
    print_trace_row("correlation id", lenient::text(entry, "correlation_id"));
    print_trace_row("key", lenient::text(entry, "key"));
    const bool is_shared = lenient::member(entry, "shared_id") == true;
    print_trace_row("id", lenient::text(entry, "id") + (is_shared ? " (shared with another message in flight)" : ""));
    print_trace_row("received", fmt::format("{} from {}", lenient::text(entry, "received_at"), lenient::text(entry, "source")));
    print_trace_row("position", trace_position(lenient::member(entry, "position")));
    const bool is_redelivered = lenient::number(entry, "delivery_count") > 1;
    print_trace_row("attempts", fmt::format("{}{}", lenient::number(entry, "attempts"), is_redelivered ? ", after a redelivery" : ""));
    for (const boost::json::value& step : lenient::items(entry, "passed_failures"))
        print_trace_row("failed at", trace_step(step) + ", and was passed on");
    for (const boost::json::value& destination : lenient::items(entry, "destinations")) print_trace_destination(destination);
    if (const boost::json::value& letter = lenient::member(entry, "dead_letter"); !letter.is_null()) {
        print_trace_row("error", lenient::text(letter, "error"));
        print_trace_row("dead letter", fmt::format("mqbridge dlq show {}", lenient::number(letter, "id")));
    }
    if (const boost::json::value& waiting = lenient::member(entry, "waiting"); !waiting.is_null()) {
        const bool is_behind = lenient::member(waiting, "behind") == true;
        print_trace_row("error", lenient::text(waiting, "error"));
        print_trace_row("next attempt", is_behind ? "after the earlier messages of its key" : lenient::text(waiting, "next_attempt"));
        print_trace_row("waiting", "mqbridge dlq show " + lenient::text(waiting, "id"));
    }
    std::cout << '\n';
}

void print_trace(const boost::json::value& report, const std::string& value, const std::string& route) {
    for (const boost::json::value& entry : lenient::items(report, "entries")) print_trace_entry(entry);
    const std::string scope = route.empty() ? "" : fmt::format(" of the route \"{}\"", harmless(route));
    if (lenient::items(report, "entries").empty())
        std::cout << fmt::format("No entry{} has the id or key \"{}\".\n", scope, harmless(value));
    if (lenient::member(report, "more") == true) std::cout << "Only the latest entries are shown.\n";
    if (const std::string since = lenient::text(report, "since"); !since.empty()) std::cout << "The journal begins at " << since << ".\n";
    for (const boost::json::value& gap : lenient::items(report, "gaps")) {
        std::cout << "Entries may be missing";
        for (const char* const end : {"from", "until"})
            if (const std::string time = lenient::text(gap, end); !time.empty()) std::cout << ' ' << end << ' ' << time;
        std::cout << ": " << harmless(lenient::text(gap, "reason")) << ".\n";
    }
}

void print_other_routes(const boost::json::value& report) {
    std::set<std::string> routes;
    for (const boost::json::value& entry : lenient::items(report, "entries")) routes.insert(harmless(lenient::text(entry, "route")));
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
    const boost::json::value report = lenient::parse(text);
    if (const std::string error = lenient::text(report, "error"); !error.empty()) return fail(error, exit_bad_input);
    if (options.json) std::cout << text << '\n';
    if (lenient::member(report, "enabled") != true)
        return fail(path->string() +
                        " has no journal; add `journal: {}` at the top level of the route file. "
                        "`mqbridge dlq list --search` finds dead letters without it",
                    exit_failed);
    if (!options.json) print_trace(report, clean.clean(options.value), options.route);
    if (!lenient::items(report, "entries").empty()) return exit_done;
    if (!options.json && !options.route.empty()) print_other_routes(lenient::parse(trace_report(*path, options.value, {}, clean)));
    return exit_failed;
}

}  // namespace mqb::host
