#include "host/tools/control/status.hpp"

#include "core/wall_time.hpp"
#include "host/config/near_match.hpp"
#include "host/route_pattern.hpp"
#include "host/server/admin/host_requests.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/routes/table_status.hpp"
#include "host/tools/common/state_place.hpp"
#include "host/tools/common/terminal.hpp"
#include "host/tools/control/commands.hpp"
#include "host/tools/control/deployment.hpp"
#include "host/tools/dlq/dlq_selection.hpp"

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <array>
#include <iostream>
#include <set>
#include <string_view>

namespace mqb::host {

namespace {

namespace json = boost::json;

std::string text_of(const json::value& v) {
    if (v.is_string()) return harmless({v.get_string().data(), v.get_string().size()});
    return v.is_null() ? "-" : json::serialize(v);
}

std::string text_at(const json::object& in, const char* key) {
    const json::value* found = in.if_contains(key);
    return found ? text_of(*found) : "-";
}

// For how long.
std::string age_at(const json::object& in, const char* key) {
    const auto since = read_moment(text_at(in, key), core::wall_time_ns());
    return since ? age(*since, core::wall_time_ns()) : "-";
}

// These, and whatever else is not zero somewhere.
constexpr std::array<std::string_view, 3> always{"received", "delivered", "in_flight"};

std::vector<std::string> counters_to_show(const json::object& routes) {
    std::vector<std::string> out;
    if (routes.empty() || !routes.begin()->value().is_object()) return out;
    for (const auto& member : routes.begin()->value().get_object()) {
        const std::string key{member.key().data(), member.key().size()};
        if (!member.value().is_number() || key == "in_flight_bytes") continue;
        bool is_shown = std::ranges::find(always, key) != always.end();
        for (const auto& r : routes) is_shown = is_shown || (r.value().is_object() && text_at(r.value().get_object(), key.c_str()) != "0");
        if (is_shown) out.push_back(key);
    }
    // Only a route that has postponed a message has this counter.
    const auto has_postponed = [](const auto& route) {
        return route.value().is_object() && route.value().get_object().contains("postponed");
    };
    if (!std::ranges::contains(out, "postponed") && std::ranges::any_of(routes, has_postponed)) out.emplace_back("postponed");
    return out;
}

// A host of an earlier release sends no times.
std::string warning_lines(const std::string& name, const json::object& route) {
    const json::value* const warnings = route.if_contains("warnings");
    const json::value* const times = route.if_contains("warning_times");
    if (warnings == nullptr || !warnings->is_array()) return {};
    std::string lines;
    for (std::size_t i = 0; i < warnings->get_array().size(); ++i) {
        lines += name + ": warning: " + text_of(warnings->at(i));
        if (times != nullptr) {
            if (const auto time = read_moment(text_of(times->at(i)), core::wall_time_ns()))
                lines += " (" + age(*time, core::wall_time_ns()) + " ago)";
        }
        lines += '\n';
    }
    return lines;
}

// Other lines have the error.
std::string attention_line(const std::string& name, const json::object& health) {
    if (text_at(health, "needs_attention") != "true") return {};
    return fmt::format("{}: needs attention for {}: {}\n", name, age_at(health, "since"), text_at(health, "reason"));
}

// Empty unless the route is stalled.
std::string stall_lines(const std::string& name, const json::object& route) {
    const json::value* const found = route.if_contains("stall");
    if (found == nullptr || !found->is_object()) return {};
    const json::object& stall = found->get_object();
    std::string lines = fmt::format("{}: stalled for {} ({})", name, age_at(stall, "since"), text_at(stall, "waits_for"));
    if (text_at(stall, "message_id") != "-")
        lines += fmt::format(" at the message {} ({} bytes)", text_at(stall, "message_id"), text_at(stall, "message_size"));
    const std::string error = text_at(stall, "error");
    if (error != "-" && error != text_at(route, "cause")) lines += ": " + error;
    return lines + fmt::format("\n{}: {}\n", name, text_at(stall, "remedy"));
}

// As in "orders: 12 waiting (3 behind their keys); next attempt in 45s; attempt 2 failed: status 409".
std::string waiting_line(const std::string& name, const json::object& route) {
    const json::value* const found = route.if_contains("waiting");
    if (found == nullptr || !found->is_object() || text_at(found->get_object(), "count") == "0") return {};
    const json::object& waiting = found->get_object();
    std::string line = fmt::format("{}: {} waiting", name, text_at(waiting, "count"));
    const std::string in_memory = text_at(waiting, "in_memory");
    if (in_memory != "0" && in_memory != "-")
        line += in_memory == text_at(waiting, "count") ? " in memory" : ", " + in_memory + " in memory";
    if (text_at(waiting, "behind") != "0") line += fmt::format(" ({} behind their keys)", text_at(waiting, "behind"));
    const std::uint64_t now = core::wall_time_ns();
    if (const auto next = read_moment(text_at(waiting, "next_attempt"), now))
        line += *next > now ? "; next attempt in " + age(now, *next) : "; next attempt is due";
    if (text_at(waiting, "error") != "-")
        line += fmt::format("; attempt {} failed: {}", text_at(waiting, "attempts"), text_at(waiting, "error"));
    return line + '\n';
}

// As in "orders: limited by steps[1] (lookup) 81%, then output (file) 14%".
std::string limit_line(const std::string& name, const json::object& route) {
    const json::value* const parts = route.if_contains("limited_by");
    if (route.contains("idle") || parts == nullptr || !parts->is_array()) return {};
    std::string line;
    for (const json::value& entry : parts->get_array()) {
        const json::object& part = entry.as_object();
        line += line.empty() ? name + ": limited by " : ", then ";
        line += fmt::format("{} ({}) {}%", text_at(part, "path"), text_at(part, "type"), text_at(part, "percent"));
    }
    return line + '\n';
}

// The backlog of a running route is left to `top`, because it changes all the time.
std::string backlog_line(const std::string& name, const json::object& route) {
    const json::value* const lag = route.if_contains("lag");
    if (text_at(route, "state") != "reconnecting" || lag == nullptr || !lag->is_object()) return {};
    const char* const unit = lag->get_object().contains("messages") ? "messages" : "bytes";
    const std::string amount = text_at(lag->get_object(), unit);
    if (amount == "0" || amount == "-") return {};
    return fmt::format("{}: lag in {}: {}\n", name, unit, amount);
}

std::string points_table(const std::string& name, const json::object& route) {
    const std::string heading = '\n' + name + ": " + text_at(route, "guarantee") + '\n';
    const json::value* const points = route.if_contains("points");
    if (points == nullptr || !points->is_array())
        return heading + "no counts: the route has not run, or the host is of an earlier release\n";
    const std::vector<std::string> keys{"path", "name", "type", "received", "passed", "skipped", "dropped", "failed"};
    std::vector<std::vector<std::string>> rows{keys};
    for (const json::value& point : points->get_array()) {
        std::vector<std::string>& row = rows.emplace_back();
        for (const std::string& key : keys) {
            const std::string text = text_at(point.as_object(), key.c_str());
            row.push_back(text.empty() ? "-" : text);
        }
    }
    return heading + aligned(rows, 3);
}

// One line for each plugin that differs from its file, and optionally one for all others.
std::string plugin_lines(const json::object& plugins, bool lists_current) {
    std::string current, notices;
    for (const auto& plugin : plugins) {
        const json::object& fields = plugin.value().as_object();
        if (text_at(fields, "state") != "current")
            notices += text_at(fields, "notice") + '\n';
        else if (lists_current)
            current += (current.empty() ? "plugins: " : ", ") + harmless(plugin.key_c_str()) + ' ' + text_at(fields, "loaded");
    }
    return current.empty() ? notices : current + '\n' + notices;
}

void print(const json::object& status, const status_options& options) {
    static const json::object none;
    const auto object_at = [](const json::object& in, const char* key) -> const json::object& {
        const json::value* found = in.if_contains(key);
        return found && found->is_object() ? found->get_object() : none;
    };
    const json::object& host = object_at(status, "host");
    const json::object& routes = object_at(status, "routes");
    std::cout << "mqbridge " << text_at(host, "version") << ", process " << text_at(host, "pid") << ", for " << age_at(host, "since")
              << '\n';
    const std::vector<std::string> counters = counters_to_show(routes);
    std::vector<std::vector<std::string>> rows{{"route", "health", "state", "for"}};
    rows[0].insert(rows[0].end(), counters.begin(), counters.end());
    rows[0].emplace_back("held");
    std::string causes;
    std::string points;
    for (const auto& r : routes) {
        if (!r.value().is_object()) continue;
        const json::object& of = r.value().get_object();
        const std::string name = harmless({r.key().data(), r.key().size()});
        const json::object& health = object_at(of, "health");
        std::vector<std::string>& row =
            rows.emplace_back(std::vector<std::string>{name, text_at(health, "value"), text_at(of, "state"), age_at(of, "since")});
        for (const std::string& c : counters) row.push_back(text_at(of, c.c_str()));
        const json::value* held = of.if_contains("in_flight_bytes");
        row.push_back(size_in_words(held && held->is_int64() ? static_cast<std::uint64_t>(held->get_int64()) : 0));
        causes += attention_line(name, health);
        if (of.contains("pause_requested")) causes += name + ": a pause is requested\n";
        const json::object& counts = object_at(of, "counts");
        for (const auto& one : counts) causes += name + ": " + harmless(one.key_c_str()) + ' ' + text_at(counts, one.key_c_str()) + '\n';
        if (text_at(of, "cause") != "-") causes += name + ": " + text_at(of, "cause") + '\n';
        if (options.shows_points) points += points_table(name, of);
        causes += backlog_line(name, of);
        causes += waiting_line(name, of);
        const std::string stall = stall_lines(name, of);
        causes += stall.empty() ? limit_line(name, of) : stall;
        causes += table_lines(name, r.value());
        causes += warning_lines(name, of);
        const char* const attempt = text_at(of, "state") == "failed" ? ": restarts at " : ": next connection attempt at ";
        if (text_at(of, "next_try") != "-") causes += name + attempt + text_at(of, "next_try") + '\n';
    }
    for (const auto& file : object_at(status, "refused_files"))
        for (const json::value& line : file.value().as_array()) causes += harmless(line.as_string().c_str(), true) + '\n';
    std::cout << aligned(rows, 3) << causes << plugin_lines(object_at(status, "plugins"), options.routes.empty()) << points;
}

// A standby is shown only if no host runs the route.
void print_deployment(const json::object& deployment, const status_options& options) {
    const json::object& hosts = deployment.at("hosts").as_object();
    std::cout << fmt::format("deployment \"{}\", running hosts: {}\n", text_at(deployment, "deployment"), hosts.size());
    for (const json::value& route : deployment.at("paused").as_array()) std::cout << text_of(route) << ": paused until it is resumed\n";
    const auto is_standby = [](const json::value& route) { return text_at(route.as_object(), "state") == "standby"; };
    std::set<std::string> held;
    for (const auto& one : hosts)
        for (const auto& route : one.value().at("routes").as_object())
            if (!is_standby(route.value()) && text_at(route.value().as_object(), "state") != "failed") held.emplace(route.key_c_str());
    for (const auto& one : hosts) {
        json::object shown = one.value().as_object();
        for (const auto& route : one.value().at("routes").as_object())
            if (is_standby(route.value()) && held.contains(route.key_c_str())) shown.at("routes").as_object().erase(route.key());
        std::cout << fmt::format("\n{}, {} s ago: ", harmless(one.key_c_str()), text_at(shown, "age_seconds"));
        print(shown, options);
    }
}

int status_of_host(const host_client& client, const status_options& options) {
    std::string answer;
    const int code = client.ask(admin::status_request(), answer);
    if (code != exit_done) return code;
    json::value all = json::parse(answer);
    if (json::object* routes = all.get_object()["routes"].if_object(); routes && !options.routes.empty()) {
        if (!select_routes(*routes, options.routes, "status")) return exit_failed;
        answer = json::serialize(all);
    }
    if (options.json)
        std::cout << answer << '\n';
    else
        print(all.get_object(), options);
    return std::cout.flush() ? exit_done : exit_failed;
}

}  // namespace

bool select_routes(json::object& routes, const std::vector<std::string>& names, const char* command) {
    json::object selected;
    std::vector<std::string> known;
    for (const auto& route : routes) known.emplace_back(route.key_c_str());
    for (const std::string& name : names) {
        const std::vector<std::string> matches = selected_routes(name, known);
        if (matches.empty()) {
            std::cerr << fmt::format("mqbridge {}: the host has no route \"{}\"{}\n", command, harmless(name),
                                     config::did_you_mean(name, known));
            return false;
        }
        for (const std::string& match : matches)
            for (const std::string& key : {match, replay_name(match)})
                if (const json::value* found = routes.if_contains(key)) selected[key] = *found;
    }
    routes = std::move(selected);
    return true;
}

int show_status(const status_options& options) {
    const host_client client{options.place, "status"};
    const auto on_host = [&] { return status_of_host(client, options); };
    return client.dispatch(on_host, [&](state::state_server& server) -> core::result<void> {
        const auto all = deployment_status(server, options.routes);
        if (!all) return all.error();
        if (options.json)
            std::cout << json::serialize(*all) << '\n';
        else
            print_deployment(*all, options);
        return {};
    });
}

}  // namespace mqb::host
