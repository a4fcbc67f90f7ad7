#include "host/server/state/step_guard.hpp"

#include "core/route/chain/step_identity.hpp"
#include "core/sha256_sum.hpp"
#include "host/config/option_text.hpp"
#include "host/runtime/scrubber.hpp"
#include "host/state/route_file_copy.hpp"
#include "host/state/step_directories.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace mqb::host {

namespace {

std::string digest_of(const std::string& text) {
    constexpr std::size_t length = 16;
    core::sha256_sum digest;
    digest.add(text.data(), text.size());
    return digest.finish().substr(0, length);
}

// Stores are left out, because their default tables depend on the other steps.
std::string options_of(const core::middleware_definition& step) {
    std::string text = step.config + step.when;
    for (const core::nested_definition& part : step.nested)
        if (!part.store) text += part.endpoint.type + part.endpoint.config;
    return text;
}

// What the steps of a route use now.
struct route_holdings {
    std::vector<step_holding> holdings;
    std::vector<const core::middleware_definition*> steps;  // of each holding
    std::set<std::string> missing_stores;                   // embedded ones that do not exist
};

route_holdings holdings_of(const config::planned_route& route, const scrubber& secrets) {
    route_holdings result;
    for (const auto& [step, identity] : core::identified_steps(route.definition)) {
        const std::string options = digest_of(secrets.clean(options_of(*step)));
        result.holdings.push_back({step->type, {}, identity, step->name, options, !step->name.empty()});
        result.steps.push_back(step);
        for (const config::state_item& item : route.inventory) {
            const auto is_its_store = [&](const core::nested_definition& part) { return part.endpoint.path == item.store->endpoint.path; };
            if (!item.store || std::ranges::none_of(step->nested, is_its_store)) continue;
            const std::string table = config::option_text(item.store->endpoint.config, "table");
            const std::string store = digest_of(item.local_path + secrets.clean(config::option_text(item.store->endpoint.config, "url")));
            const bool is_default = table.starts_with("mqb_") && table.ends_with('_' + route.definition.name);
            result.holdings.push_back({step->type, store, table, step->name, options, !is_default});
            result.steps.push_back(step);
            if (item.kind == config::state_kind::store && item.is_local && !path_has_state(item.local_path))
                result.missing_stores.insert(store);
        }
    }
    return result;
}

std::string refusal_of(const step_conflict& conflict, const step_holding& holding) {
    const bool is_table = !holding.store.empty();
    const std::string state = is_table ? fmt::format(R"(the table "{}")", conflict.place)
                                       : fmt::format(R"(the directory "{}")", state::step_folder_name(conflict.place));
    const std::string keep =
        is_table ? fmt::format(R"(set "table: {}" in its store)", conflict.place) : fmt::format(R"(give it "name: {}")", conflict.place);
    const std::string_view renew = is_table ? R"(set "table" in its store to a new name)" : R"(give it a new "name")";
    switch (conflict.what) {
        case step_conflict::kind::abandons:
            return fmt::format("would abandon its state in {}. To keep it, {}. To start without it, {}", state, keep,
                               is_table ? renew : "run the route once without the step");
        case step_conflict::kind::takes_over: return fmt::format("would get the state of another step, in {}; {}", state, renew);
        case step_conflict::kind::ambiguous: break;
    }
    return fmt::format(R"(may get the state of another step, in {}. Add or remove one "{}" step, and change the others after that run)",
                       state, holding.type);
}

}  // namespace

step_guard::step_guard(const state::state_directory& directory, core::logger& log)
    : directory_(directory), log_(log), local_{directory.path()}, shared_{directory.path()} {
    std::string text;
    try {
        const state_notes on_server{directory.path(), state::process_server()};
        if (on_server.server) text = on_server.read(step_record_note);
        shared_ = on_server;
    } catch (const std::runtime_error&) {}  // the position guard reports a server that does not respond
    try {
        recorded_ = parse_step_record(text.empty() ? local_.read(step_record_note) : text);
    } catch (const std::runtime_error& error) {
        log.write(core::log_level::warning, "", "", fmt::format("{}; this start does not notice steps that have changed", error.what()));
    }
}

bool step_guard::has_files(const std::string& route, const std::string& identity) const {
    const std::string folder = state::step_folder_name(identity);
    std::error_code error;
    const std::filesystem::directory_iterator last;
    const std::filesystem::path route_folder = directory_.instance_path(route, "input").parent_path();
    for (std::filesystem::directory_iterator next{route_folder, error}; !error && next != last; next.increment(error)) {
        const std::string name = next->path().filename();
        const bool is_its_own = name == folder || name.starts_with(folder + '.') || name.starts_with(folder + '%');
        if (is_its_own && path_has_state(next->path())) return true;
    }
    if (!shared_.server) return false;
    return std::ranges::any_of(std::string_view{"/.%"}, [&](char separator) {
        const auto files = shared_.server->scan(state::route_files_table(route), folder + separator, {}, 1);
        return files && !files->empty();
    });
}

void step_guard::check(const loaded_routes& loaded, config::findings& places, config::findings& found) {
    const scrubber secrets{loaded.secrets};
    proposed_ = recorded_;
    for (const config::planned_route& route : loaded.routes) {
        const std::string& name = route.definition.name;
        const auto file = loaded.file_of_route.find(name);
        // mq-bridge's dialect has no names for its middlewares, so its files could not follow the advice.
        const bool is_translated = file != loaded.file_of_route.end() && loaded.translated_files.contains(file->second);
        if (!route.is_enabled || !route.broken.empty() || is_translated) continue;

        const route_holdings now = holdings_of(route, secrets);
        const state_test has_state = [&](const step_holding& old) {
            return old.store.empty() ? has_files(name, old.place) : !now.missing_stores.contains(old.store);
        };
        std::vector<step_holding>& holdings = proposed_[name];
        for (const step_conflict& conflict : find_step_conflicts(holdings, now.holdings, has_state)) {
            const core::middleware_definition& step = *now.steps[conflict.holding];
            found.error({.line = step.line, .column = 1, .source = places.source(step.file)}, name + '.' + step.path,
                        refusal_of(conflict, now.holdings[conflict.holding]));
        }
        holdings = updated_holdings(holdings, now.holdings, has_state);
        if (holdings.empty()) proposed_.erase(name);
    }
}

// The local copy serves a host whose state is moved from the server.
void step_guard::commit() {
    if (proposed_ == recorded_) return;
    recorded_ = proposed_;
    try {
        local_.write(step_record_note, step_record_text(recorded_));
        if (shared_.server) shared_.write(step_record_note, step_record_text(recorded_));
    } catch (const std::runtime_error& error) {
        log_.write(core::log_level::warning, "", "",
                   fmt::format("{}; the next start may not notice steps that have changed", error.what()));
    }
}

}  // namespace mqb::host
