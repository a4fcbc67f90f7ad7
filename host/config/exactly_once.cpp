#include "host/config/exactly_once.hpp"

#include "core/expressions/program.hpp"
#include "core/middlewares/telemetry/steps.hpp"
#include "core/middlewares/types/types_step.hpp"
#include "core/route/chain/route_chain.hpp"
#include "core/route/chain/stamp_roles.hpp"
#include "host/config/stamp_rules.hpp"
#include "host/config/stamp_scopes.hpp"

#include <boost/json/parse.hpp>

#include <algorithm>
#include <array>
#include <string_view>

namespace mqb::config {

namespace {

// These neither remember a message after it is settled nor send one twice, so an aborted transaction leaves no trace in them.
constexpr auto replayable_builtins = std::to_array<std::string_view>(
    {"buffer", "delay", "dlq", "echo_guard", "filter", "hop_limit", "id", "limiter", "metadata", "random_panic", "transform"});

std::string name_of(const auto& component) { return component.path + '.' + component.type; }

// The loader keeps the flag only for a plugin that declares it. A middleware that also keeps an unassigned flag has declared nothing.
bool keeps(const core::middleware_definition& middleware, core::side which, std::uint32_t flag, const known_types& types) {
    constexpr std::uint32_t unassigned = 1U << 31;
    if (middleware.made_by) return false;
    if (std::ranges::find(replayable_builtins, middleware.type) != replayable_builtins.end()) return true;
    if (core::is_types_step(middleware.type, types.middlewares)) return true;
    if (core::is_log_step(middleware.type, types.middlewares) || core::is_metric_step(middleware.type, types.middlewares)) return true;
    core::promises inner;
    inner.flags = core::promises::acknowledges | flag | unassigned;
    inner.dispositions = bit(core::disposition::ack) | bit(core::disposition::nack) | bit(core::disposition::reject);
    const auto kept = types.middlewares.find(middleware.type)->promise(middleware.config, which, inner);
    return kept && kept->has(flag) && !kept->has(unassigned);
}

class transaction_check {
public:
    transaction_check(const core::route_definition& route, const known_types& types) : route_(route), types_(types) {}

    [[nodiscard]] std::string of_route() const {
        if (route_.max_deliveries != 0) return "max_deliveries has no effect, because a failed delivery aborts the transaction; remove it";
        std::string obstacle = of_middlewares(route_.input, core::consumer_side);
        if (obstacle.empty()) obstacle = of_output(route_.output);
        if (obstacle.empty() && route_.dead_letters.endpoint) obstacle = of_dead_letters(*route_.dead_letters.endpoint);
        return obstacle;
    }

private:
    [[nodiscard]] bool takes_part(const core::endpoint_definition& endpoint, core::side which) const {
        if (endpoint.type != route_.input.type) return false;
        const auto promised = core::promise_of_chain(endpoint, which, types_.endpoints, types_.middlewares);
        return promised && promised->leaf.has(core::promises::exactly_once);
    }

    [[nodiscard]] std::string of_middlewares(const core::endpoint_definition& endpoint, core::side which) const {
        for (const core::middleware_definition& middleware : endpoint.middlewares) {
            if (!keeps(middleware, which, core::promises::exactly_once, types_))
                return name_of(middleware) + " may keep state or repeat a send, which an aborted transaction does not undo";
            for (const core::nested_definition& nested : middleware.nested)
                if (std::string obstacle = of_dead_letters(nested.endpoint); !obstacle.empty()) return obstacle;
        }
        return {};
    }

    [[nodiscard]] std::string of_output(const core::endpoint_definition& output) const {
        if (output.type != "switch" && output.type != "null" && !takes_part(output, core::publisher_side))
            return name_of(output) + " cannot write in the transaction of " + name_of(route_.input) +
                   (output.type == route_.input.type ? " with these options" : "");
        for (const core::nested_definition& branch : output.nested)
            if (std::string obstacle = of_output(branch.endpoint); !obstacle.empty()) return obstacle;
        return of_middlewares(output, core::publisher_side);
    }

    // A destination of dead letters is either wholly inside the transaction, or wholly outside and at least once.
    [[nodiscard]] std::string of_dead_letters(const core::endpoint_definition& output) const {
        return touches_transaction(output) ? of_output(output) : std::string{};
    }

    [[nodiscard]] bool touches_transaction(const core::endpoint_definition& output) const {
        const auto nests_one = [this](const auto& component) {
            return std::ranges::any_of(component.nested, [this](const auto& nested) { return touches_transaction(nested.endpoint); });
        };
        return takes_part(output, core::publisher_side) || nests_one(output) || std::ranges::any_of(output.middlewares, nests_one);
    }

    const core::route_definition& route_;
    const known_types& types_;
};

// Each branch knows only the stamps that it has committed itself.
bool has_changing_condition(const core::endpoint_definition& choice) {
    boost::system::error_code absent;
    const boost::json::value options = boost::json::parse(choice.config, absent);
    const boost::json::value* const branches = options.find_pointer("/when", absent);
    if (branches == nullptr || !branches->is_array()) return false;
    return std::ranges::any_of(branches->get_array(), [](const boost::json::value& branch) {
        const auto condition = core::expressions::compile(branch.at("if").as_string(), core::expressions::purpose::filter);
        return condition && condition->generates();
    });
}

class stamp_check {
public:
    stamp_check(const core::route_definition& route, const known_types& types) : route_(route), types_(types) {}

    [[nodiscard]] std::string of_route() const {
        std::string obstacle = of_output(route_.output);
        if (obstacle.empty()) obstacle = of_input(route_.input);
        if (obstacle.empty() && route_.max_deliveries != 0)
            obstacle = "max_deliveries could dead-letter a message that the output has committed; remove it";
        return obstacle;
    }

private:
    [[nodiscard]] std::string requirements_of(const core::endpoint_definition& endpoint, core::side which) const {
        const std::string needed = stamp_rule(endpoint, types_.endpoints, "needs", which);
        return needed.empty() ? std::string{} : " (it needs " + needed + ')';
    }

    [[nodiscard]] std::string of_input(const core::endpoint_definition& input) const {
        if (core::stamping_middleware(input, types_.middlewares) == nullptr &&
            !core::leaf_promises(input, core::consumer_side, core::gives_stamps, types_.endpoints))
            return name_of(input) + " gives messages no lasting position or id with these options" +
                   requirements_of(input, core::consumer_side) +
                   "; see docs/tasks/deliver-exactly-once.md, or declare an id with the step unique_id";
        if (const std::string defect = stamp_rule(input, types_.endpoints, "refuses"); !defect.empty())
            return name_of(input) + ' ' + defect;
        return of_middlewares(input, core::consumer_side, core::gives_stamps);
    }

    [[nodiscard]] std::string of_output(const core::endpoint_definition& output) const {
        if (output.type != "switch" && output.type != "null" &&
            !core::leaf_promises(output, core::publisher_side, core::commits_stamps, types_.endpoints))
            return name_of(output) + " cannot write a message and its position or id in one transaction with these options" +
                   requirements_of(output, core::publisher_side) + "; docs/tasks/deliver-exactly-once.md lists the outputs that can";
        if (output.type == "switch" && has_changing_condition(output))
            return name_of(output) +
                   " could send a redelivered message to another branch; remove the time or random value from its conditions";
        for (const core::nested_definition& branch : output.nested) {
            if (branch.store) continue;
            if (std::string obstacle = of_output(branch.endpoint); !obstacle.empty()) return obstacle;
        }
        return of_middlewares(output, core::publisher_side, core::commits_stamps);
    }

    [[nodiscard]] std::string of_middlewares(const core::endpoint_definition& endpoint, core::side which, std::uint32_t role) const {
        for (const core::middleware_definition& middleware : endpoint.middlewares) {
            if (middleware.type == "retry")
                return name_of(middleware) +
                       " could give up on a message that the output has committed; remove it, since the route retries by itself";
            if (const std::string defect = stamp_rule(middleware, types_.middlewares, "refuses", which); !defect.empty())
                return name_of(middleware) + ' ' + defect;
            if (!keeps(middleware, which, role, types_))
                return name_of(middleware) + " may keep state, have effects of its own or lose a message's position or id";
        }
        return {};
    }

    const core::route_definition& route_;
    const known_types& types_;
};

void add_limits_of(const auto& component, std::string_view schema, std::vector<std::string>& limits) {
    for (const std::string& note : stamp_rules(schema, component.config, "limit", core::consumer_side))
        limits.push_back(name_of(component) + ": " + note);
}

}  // namespace

std::string exactly_once_obstacle(const core::route_definition& route, const known_types& types) {
    if (core::uses_stamps(route, types.endpoints, types.middlewares)) return stamp_check(route, types).of_route();
    return transaction_check(route, types).of_route();
}

void add_stamp_limits(const core::endpoint_definition& input, const known_types& types, std::vector<std::string>& limits) {
    if (const core::middleware_definition* const origin = core::stamping_middleware(input, types.middlewares))
        add_limits_of(*origin, types.middlewares.find(origin->type)->schema(), limits);
    else
        add_limits_of(input, types.endpoints.find(input.type)->schema(), limits);
    if (const std::string limit = stamp_rule(input, types.endpoints, "depends"); !limit.empty())
        limits.push_back(name_of(input) + ": " + limit);
}

std::string exactly_once_warning(const core::route_definition& route, const known_types& types) {
    if (!route.requires_exactly_once) {
        for (const scope_use& use : scopes_of(route))
            if (use.is_explicit) return use.path + ".exactly_once_scope has no effect without require: [exactly_once]";
        return {};
    }
    const core::middleware_definition* const origin = core::stamping_middleware(route.input, types.middlewares);
    const auto promises = [&](std::uint32_t flag) { return core::leaf_promises(route.input, core::consumer_side, flag, types.endpoints); };
    const std::string remedy = stamp_rule(route.input, types.endpoints, "rereads");
    const bool starts_again = !remedy.empty() || promises(core::promises::finite);
    if (origin == nullptr || !starts_again || promises(core::promises::keeps_position)) return {};
    return name_of(route.input) + " saves no position, so each start writes again the messages that are older than the retention of " +
           name_of(*origin) + ", or were written before it was added; make the input save its position" +
           (remedy.empty() ? "" : " with " + remedy);
}

std::string scope_owners::claim(const core::route_definition& route, const known_types& types) {
    if (!core::uses_stamps(route, types.endpoints, types.middlewares)) return {};
    for (const scope_use& use : scopes_of(route)) {
        const std::string& owner = routes_.try_emplace({use.url, use.scope}, route.name).first->second;
        if (owner != route.name)
            return use.path + " shares the scope '" + use.scope + "' with the route " + owner +
                   ", so each would skip what the other has written; give each route its own exactly_once_scope";
    }
    return {};
}

}  // namespace mqb::config
