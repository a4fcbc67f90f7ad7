#include "core/wall_time.hpp"
#include "host/config/near_match.hpp"
#include "host/config/scalar.hpp"
#include "host/server/admin/client.hpp"
#include "host/server/admin/host_requests.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/fleet/registry.hpp"
#include "host/server/plans/state_option.hpp"
#include "host/server/routes/replay.hpp"
#include "host/server/state/letter_hint.hpp"
#include "host/server/state/position_guard.hpp"
#include "host/server/supervisor/run_plan.hpp"
#include "host/tools/dlq/dlq.hpp"
#include "host/tools/dlq/dlq_selection.hpp"

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>

#include <unistd.h>
#include <algorithm>
#include <array>
#include <iostream>
#include <optional>
#include <utility>

namespace mqb::host {

namespace {

namespace json = boost::json;

// The letters of one route, and what became of them.
struct share {
    std::string route;
    std::uint64_t letters = 0;
    std::uint64_t replayed = 0;
    std::string cause;                           // why some are left; empty: `dlq list` tells it for each
    std::uint64_t dropped = 0;                   // of those replayed: filtered, duplicate or discarded
    std::uint64_t dead_lettered = 0;             // of those replayed: they failed again, and a `dlq` step took them
    std::uint64_t skipped = 0;                   // of those left: not attempted
    std::shared_ptr<replay_screen> screen = {};  // of a replay in this process
    std::string target = {};                     // the route that sends them
    std::uint64_t past_input_steps = 0;          // of its letters: those that were waiting messages
    std::optional<bool> selects_past_input_steps = {};
};

core::failure failed_with(std::string text) { return {core::status::retry, std::move(text)}; }

// In the order of their first letters.
core::result<std::vector<share>> shares_of(const dlq_place& place, const state::letter_filter& which) {
    std::vector<share> out;
    auto archive = open_archive(place);
    if (!archive) return archive.error();
    if (!*archive) return out;
    const auto count = each_page(**archive, which, [&](const std::vector<state::letter>& page) {
        for (const state::letter& l : page) {
            auto at = std::ranges::find(out, l.route, &share::route);
            if (at == out.end()) at = out.insert(at, share{l.route, 0, 0, {}});
            ++at->letters;
            if (state::is_past_input_steps(l)) ++at->past_input_steps;
        }
    });
    if (!count) return count.error();
    return out;
}

// The oldest of them all are the oldest of each route, too.
replay_options options_for(const share& of, replay_options all) {
    all.which.route = of.route;
    all.which.limit = of.letters;
    all.which.is_past_input_steps = of.selects_past_input_steps;
    return all;
}

// A letter that was a waiting message bypasses the input's steps, so it needs a replay of its own.
std::vector<share> shares_of_pass(const std::vector<share>& all, bool is_past_input_steps) {
    std::vector<share> pass;
    for (share one : all) {
        if (one.past_input_steps != 0) one.selects_past_input_steps = is_past_input_steps;
        one.letters = is_past_input_steps ? one.past_input_steps : one.letters - one.past_input_steps;
        if (one.letters != 0) pass.push_back(std::move(one));
    }
    return pass;
}

void add_results(const std::vector<share>& pass, std::vector<share>& all) {
    for (const share& part : pass) {
        share& whole = *std::ranges::find(all, part.route, &share::route);
        whole.replayed += part.replayed;
        whole.dropped += part.dropped;
        whole.dead_lettered += part.dead_lettered;
        whole.skipped += part.skipped;
        if (!part.cause.empty() && part.cause != whole.cause) whole.cause += (whole.cause.empty() ? "" : "; ") + part.cause;
    }
}

std::uint64_t acknowledged(const core::ledger_totals& t) {
    return t.delivered + t.replied + t.filtered + t.duplicate + t.discarded + t.dead_lettered;
}

void take_answer(const std::string& answer, share& into) {
    boost::system::error_code broken;
    const json::value value = json::parse(answer, broken);
    if (broken || !value.is_object()) return void(into.cause = "the response from the host is not a JSON object");
    for (const auto& member : value.get_object()) {
        const std::string_view key{member.key().data(), member.key().size()};
        if ((key == "error" || key == "cause") && member.value().is_string()) {
            into.cause.assign(member.value().get_string().data(), member.value().get_string().size());
        } else if (member.value().is_int64()) {
            const auto count = static_cast<std::uint64_t>(member.value().get_int64());
            const bool is_dropped = key == "filtered" || key == "duplicate" || key == "discarded";
            if (is_dropped || key == "delivered" || key == "replied" || key == "dead_lettered") into.replayed += count;
            if (is_dropped) into.dropped += count;
            if (key == "dead_lettered") into.dead_lettered = count;
            if (key == "skipped") into.skipped = count;
        }
    }
}

// False: no host runs there.
core::result<bool> ask_host_to_replay(const std::filesystem::path& socket, const replay_options& how, std::vector<share>& all) {
    for (share& one : all) {
        // Whoever answers this is at work; the replay itself may take as long as it takes.
        const auto lives = admin::ask(socket, admin::status_request());
        if (!lives) return lives.error();
        const auto said = admin::ask(socket, admin::replay_request(one.target, options_for(one, how)), std::nullopt);
        if (!said) return said.error();
        if (!*said && &one == &all.front()) return false;
        if (!*said) return failed_with("the host has exited");
        take_answer(**said, one);
    }
    return true;
}

bool may_run_elsewhere(const host_state& kept) {
    if (!kept.server) return false;
    const auto hosts = running_hosts(*kept.server);
    return !hosts || !hosts->empty();
}

std::vector<config::planned_route> plan_of(loaded_routes& loaded, const replay_options& how, const host_state& kept,
                                           std::vector<share>& all) {
    const std::vector<config::planned_route>& known = loaded.routes;
    std::vector<std::string> names;
    for (const config::planned_route& r : known) names.push_back(r.definition.name);
    const bool is_running = may_run_elsewhere(kept);
    std::vector<config::planned_route> out;
    for (share& one : all) {
        const auto at = std::ranges::find(known, one.target, [](const auto& r) -> const std::string& { return r.definition.name; });
        if (at == known.end()) {
            one.cause = "no such route in the file" + config::did_you_mean(one.target, names);
        } else if (!at->broken.empty()) {
            one.cause = at->broken;
        } else {
            planned_replay planned =
                plan_replay(at->definition, options_for(one, how), is_running, kept, loaded.types.middlewares, loaded.types.endpoints);
            one.screen = std::move(planned.screen);
            out.push_back({std::move(planned.definition), true, {}, {}});
        }
    }
    return out;
}

core::result<void> check_origins(const loaded_routes& loaded, const host_state& kept, const std::vector<share>& all) {
    state::route_origins origins{kept.directory};
    if (const auto read = origins.read_server(kept.server); !read) return read;
    for (const config::planned_route& route : loaded.routes) {
        const std::string& name = route.definition.name;
        if (std::ranges::count(all, name, &share::target) == 0) continue;
        if (const std::string refusal = earlier_release_refusal(route, origins); !refusal.empty())
            return failed_with(name + ": " + refusal);
    }
    return {};
}

int replay_here(const dlq_replay_options& options, const std::filesystem::path& path, const replay_options& how, std::vector<share>& all) {
    loaded_routes loaded = load_routes_with(options.place.files, options.plugins, {.state_dir = path});
    if (!tell_findings(loaded)) return exit_bad_input;
    const scrubber clean{loaded.secrets};
    state::set_process_server(loaded.helpers.server);
    const auto kept = open_host_state(path, clean);
    if (!kept) return std::cerr << "mqbridge dlq: " << clean.clean(kept.error().text) << '\n', exit_bad_input;
    if (const auto checked = check_origins(loaded, *kept, all); !checked)
        return std::cerr << "mqbridge dlq: " << clean.clean(checked.error().text) << '\n', exit_bad_input;
    line_logger log{STDERR_FILENO, core::log_level::warning};
    log.set_scrubber(clean);
    const auto take = [&](const std::vector<route_report>& routes) {
        for (route_report r : routes) {
            const auto of = std::ranges::find(all, r.name, [](const share& s) { return replay_name(s.target); });
            if (of == all.end()) continue;
            add_skipped(of->screen.get(), r);
            const core::ledger_totals& totals = r.snapshot.totals;
            of->replayed = acknowledged(totals);
            of->dropped = totals.filtered + totals.duplicate + totals.discarded;
            of->dead_lettered = totals.dead_lettered;
            of->skipped = r.skipped;
            of->cause = r.snapshot.cause;
        }
        log.flush();
        return int{exit_done};
    };
    return run_plan(plan_of(loaded, how, *kept, all), {loaded.types, log, &*kept}, take);
}

int tell(const std::vector<share>& all, const state::text_filter& clean, bool as_json) {
    bool has_left = false;
    std::string out;
    for (const share& one : all) {
        const std::uint64_t left = one.letters - std::min(one.replayed, one.letters);
        has_left = has_left || left != 0;
        const std::string cause = clean(one.cause);
        if (as_json) {
            out += (out.empty() ? "" : ",") + std::string{"{\"route\":"} + config::json_string(one.route) +
                   ",\"letters\":" + std::to_string(one.letters) + ",\"replayed\":" + std::to_string(one.replayed) +
                   ",\"left\":" + std::to_string(left) + ",\"cause\":" + (cause.empty() ? "null" : config::json_string(cause));
            if (one.dropped != 0) out += fmt::format(",\"dropped\":{}", one.dropped);
            if (one.dead_lettered != 0) out += fmt::format(",\"dead_lettered\":{}", one.dead_lettered);
            if (one.skipped != 0) out += fmt::format(",\"skipped\":{}", one.skipped);
            out += '}';
            continue;
        }
        out += on_one_line(one.route) + ": " + std::to_string(one.replayed) + " of " + std::to_string(one.letters) + " replayed";
        if (one.dropped != 0) out += fmt::format(" ({} filtered, duplicate or discarded)", one.dropped);
        if (one.dead_lettered != 0) out += fmt::format(" ({} failed again and went to a dlq step)", one.dead_lettered);
        if (left != 0)
            out += ", " + std::to_string(left) + " left" + (cause.empty() ? ": see mqbridge dlq list" : ": " + on_one_line(cause));
        if (one.skipped != 0 && left > one.skipped) out += "; for the others see mqbridge dlq list";
        out += '\n';
    }
    if (as_json)
        out = '[' + out + "]\n";
    else if (all.empty())
        out = "no dead letters\n";
    std::cout << out << std::flush;
    return has_left || !std::cout ? exit_failed : exit_done;
}

}  // namespace

int dlq_replay(const dlq_replay_options& options) {
    const std::optional<dlq_place> found = find_dlq_place(options.place);
    if (!found) return exit_bad_input;
    const dlq_place& place = *found;
    const state::text_filter clean = cleaner(place);
    const auto failed = [&](const core::failure& why, int code = exit_failed) {
        std::cerr << "mqbridge dlq: " << clean(why.text) << '\n';
        return code;
    };
    const auto which = read_selection(options.which, core::wall_time_ns());
    if (!which) return failed(which.error(), exit_bad_input);
    const auto path = find_state_directory(place.state_dir, place.state_dir_of_file);
    if (!path) return failed(path.error(), exit_bad_input);
    auto all = shares_of(place, *which);
    if (!all) return failed(all.error());
    if (all->empty()) return tell(*all, clean, options.json);
    if (!options.target.empty() && all->size() > 1)
        return failed(failed_with("--to-route: these dead letters belong to several routes; select one with --route"), exit_bad_input);
    for (share& one : *all) one.target = options.target.empty() ? one.route : options.target;
    const auto directory = state::state_directory::visit(*path);
    if (!directory && !place.server) return failed(directory.error());
    const bool has_same_store = directory && (!place.server || read_letter_hint(*path) == letter_hint_for(place.server.get()));
    replay_options how{*which};
    how.rate = options.rate;
    if (options.force) how.mode = replay_mode::forced;
    if (options.unchanged) how.mode = replay_mode::unchanged;
    const std::array passes{shares_of_pass(*all, false), shares_of_pass(*all, true)};
    for (std::vector<share> pass : passes) {
        if (pass.empty()) continue;
        const auto asked = has_same_store ? ask_host_to_replay(directory->socket_file(), how, pass) : core::result<bool>{false};
        if (!asked) return failed(asked.error());
        if (!*asked) {
            const std::string why =
                has_same_store ? why_nobody_answers(*directory) : "no host of this deployment uses the state directory " + path->string();
            if (has_same_store && directory->holder()) return failed(failed_with(why));
            if (options.place.files.empty())
                return failed(failed_with(why + ": to replay without a host, pass the route file as an argument"), exit_bad_input);
            if (const int code = replay_here(options, *path, how, pass); code != exit_done) return code;
        }
        add_results(pass, *all);
    }
    return tell(*all, clean, options.json);
}

}  // namespace mqb::host
