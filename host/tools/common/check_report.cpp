#include "host/tools/common/check_report.hpp"

#include "host/config/scalar.hpp"
#include "host/config/waiting_plan.hpp"
#include "host/tools/common/terminal.hpp"

#include <unistd.h>

#include <algorithm>
#include <iostream>

namespace mqb::host {

namespace {

using config::json_string;

// A member of an object, with its comma.
std::string member(const char* name, const std::string& json, bool is_first = false) {
    return (is_first ? "\"" : ",\"") + std::string{name} + "\":" + json;
}

std::string text_or_null(const std::string& text) { return text.empty() ? "null" : json_string(text); }

std::string texts_json(const std::vector<std::string>& texts, const scrubber& clean) {
    std::string items;
    for (const std::string& text : texts) items += (items.empty() ? "" : ",") + json_string(clean.clean(text));
    return '[' + items + ']';
}

std::string finding_json(const config::finding& f, const scrubber& clean) {
    const auto number = [&](std::uint32_t n) { return f.at.line == 0 ? std::string{"null"} : std::to_string(n); };
    return '{' + member("severity", f.how == config::severity::error ? "\"error\"" : "\"warning\"", true) +
           member("file", json_string(f.file)) + member("line", number(f.at.line)) + member("column", number(f.at.column)) +
           member("path", json_string(f.path)) + member("text", json_string(clean.clean(f.text))) +
           (f.excerpt.empty() ? "" : member("excerpt", json_string(clean.clean(f.excerpt)))) + '}';
}

std::string route_json(const config::planned_route& r, const scrubber& clean) {
    std::string out = '{' + member("name", json_string(r.definition.name), true) + member("enabled", r.is_enabled ? "true" : "false") +
                      member("input", json_string(r.definition.input.type)) + member("output", json_string(r.definition.output.type)) +
                      member("broken", text_or_null(clean.clean(r.broken)));
    if (r.has) {
        out += member("delivery", json_string(config::to_text(r.has->how))) + member("weakened_by", text_or_null(r.has->weakness)) +
               member("ordered", r.has->is_ordered ? "true" : "false") + member("disordered_by", text_or_null(r.has->disorder));
    }
    if (r.long_backoff) out += member("long_backoff", config::backoff_json(*r.long_backoff));
    return out + member("replies", r.replies ? "true" : "false") + member("limits", texts_json(r.limits, clean)) + '}';
}

std::string connect_json(const connect_result& c, const scrubber& clean) {
    return '{' + member("route", json_string(c.route), true) + member("endpoint", json_string(c.path)) +
           member("type", json_string(c.type)) + member("connects", c.why.empty() ? "true" : "false") +
           member("why", text_or_null(clean.clean(c.why))) + member("created", texts_json(c.created, clean)) +
           member("skipped", text_or_null(clean.clean(c.skipped))) + member("warnings", texts_json(c.warnings, clean)) +
           (c.obstacles.empty() ? "" : member("obstacles", texts_json(c.obstacles, clean))) +
           (c.notes.empty() ? "" : member("notes", texts_json(c.notes, clean))) + '}';
}

template <class All, class Write>
std::string list_json(const All& all, Write write) {
    std::string out;
    for (const auto& one : all) out += (out.empty() ? "" : ",\n  ") + write(one);
    return '[' + out + ']';
}

}  // namespace

bool is_good(const loaded_routes& loaded) {
    return !loaded.found.has_errors() &&
           std::none_of(loaded.routes.begin(), loaded.routes.end(), [](const auto& r) { return r.is_enabled && !r.broken.empty(); });
}

std::size_t warning_count(const loaded_routes& loaded) {
    const auto findings = std::ranges::count(loaded.found.sorted(), config::severity::warning, &config::finding::how);
    const auto unusable =
        std::ranges::count_if(loaded.routes, [](const auto& route) { return !route.is_enabled && !route.broken.empty(); });
    return loaded.warnings.size() + static_cast<std::size_t>(findings + unusable);
}

void print_verdict(const std::string& problem) {
    if (problem.empty())
        std::cout << coloured("ok", colour::green, STDOUT_FILENO) << std::endl;
    else
        std::cout << coloured("failed", colour::red, STDOUT_FILENO) << ": " << problem << std::endl;
}

void print_check(const loaded_routes& loaded, bool begins_with_verdict) {
    const scrubber clean{loaded.secrets};
    for (const std::string& note : loaded.dialect_notes) std::cerr << note << '\n';
    for (const std::string& text : loaded.warnings)
        std::cerr << coloured("warning: ", colour::yellow, STDERR_FILENO) << clean.clean(text) << '\n';
    for (const config::finding& f : findings_to_print(loaded))
        std::cerr << coloured(clean.clean(f.line()), f.how == config::severity::error ? colour::red : colour::yellow, STDERR_FILENO)
                  << '\n';
    for (const config::planned_route& r : loaded.routes)
        if (!r.broken.empty()) std::cerr << r.definition.name << ": " << (r.is_enabled ? "" : "warning: ") << clean.clean(r.broken) << '\n';
    if (!is_good(loaded)) return;
    if (begins_with_verdict) print_verdict({});
    for (const config::planned_route& r : loaded.routes) {
        std::cout << r.definition.name << ": " << r.definition.input.type << " to " << r.definition.output.type;
        if (r.has) std::cout << ", " << r.has->text();
        std::cout << (r.is_enabled ? "" : ", disabled") << '\n';
        if (r.replies) std::cout << r.definition.name << ": replies: the output's responses go to the senders\n";
        if (r.long_backoff)
            for (const std::string& line : config::backoff_lines(*r.long_backoff))
                std::cout << r.definition.name << ": retry: " << clean.clean(line) << '\n';
        for (const std::string& limit : r.limits) std::cout << r.definition.name << ": limit: " << clean.clean(limit) << '\n';
    }
    std::cout.flush();
}

void print_connects(const std::vector<connect_result>& results, const scrubber& clean) {
    for (const connect_result& c : results) {
        std::cout << c.route << (c.route.empty() ? "" : ": ") << c.path << '.' << c.type << ": ";
        if (!c.skipped.empty())
            std::cout << "not tried: " << clean.clean(c.skipped);
        else if (c.why.empty())
            std::cout << coloured("connects", colour::green, STDOUT_FILENO);
        else
            std::cout << coloured("does not connect", colour::red, STDOUT_FILENO) << ": " << clean.clean(c.why);
        for (const std::string& resource : c.created) std::cout << "; created " << clean.clean(resource);
        std::cout << '\n';
        for (const std::string& note : c.notes) std::cout << c.route << ": " << clean.clean(note) << '\n';
        for (const std::string& obstacle : c.obstacles)
            std::cerr << c.route << ": " << coloured("error: ", colour::red, STDERR_FILENO) << clean.clean(obstacle) << '\n';
        for (const std::string& warning : c.warnings)
            std::cerr << c.route << ": " << coloured("warning: ", colour::yellow, STDERR_FILENO) << clean.clean(warning) << '\n';
    }
    std::cout.flush();
}

std::string check_json(const loaded_routes& loaded, const std::vector<connect_result>& connects, bool is_ok) {
    const scrubber clean{loaded.secrets};
    return '{' + member("ok", is_ok ? "true" : "false", true) +
           (loaded.dialect_notes.empty() ? "" : member("notes", texts_json(loaded.dialect_notes, clean))) +
           member("warnings", list_json(loaded.warnings, [&](const auto& text) { return json_string(clean.clean(text)); })) +
           member("findings", list_json(loaded.found.sorted(), [&](const auto& f) { return finding_json(f, clean); })) +
           member("routes", list_json(loaded.routes, [&](const auto& r) { return route_json(r, clean); })) +
           member("connects", list_json(connects, [&](const auto& c) { return connect_json(c, clean); })) + "}\n";
}

}  // namespace mqb::host
