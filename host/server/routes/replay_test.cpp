// The host treats a step by the traits in its schema. Only a released plugin without them is known by its name.
#include "host/server/routes/replay.hpp"

#include "core/route/chain/stamp_roles.hpp"
#include "core/stamp_entry.hpp"
#include "host/config/declared_ids.hpp"
#include "host/config/fake_types.hpp"

#include <doctest/doctest.h>

#include <string>
#include <utility>

namespace {

struct route_with_step {
    route_with_step(const std::string& type, std::string schema, std::string config = "{}") {
        types.middlewares.add(type, std::make_shared<mqb::config::fakes::middleware>(std::move(schema), mqb::core::consumer_side));
        types.middlewares.add("unique_id", std::make_shared<mqb::config::fakes::middleware>(R"({"x-mqb-traits":{"id_option":"id"}})",
                                                                                            mqb::core::consumer_side));
        definition.input = {"queue", "{}", "input", {{type, std::move(config), "steps[0]", {}}}, {}};
    }

    // For a record that the output has refused.
    [[nodiscard]] std::string replay_refusal() const {
        mqb::state::letter record;
        record.endpoint = "output";
        record.source = "{\"" + std::string{mqb::core::stamp_entry_key} + R"(":"position:00"})";
        return std::string{mqb::state::replay_screen{definition, types.endpoints, types.middlewares, false}.why_skipped(record)};
    }

    [[nodiscard]] std::string obstacle_to_later_id() const {
        mqb::core::endpoint_definition input = definition.input;
        input.middlewares.insert(input.middlewares.begin(), {"unique_id", R"({"id":"${metadata:order}"})", "steps[1]", {}});
        return mqb::config::shared_id_obstacle(input, types);
    }

    mqb::config::known_types types;
    mqb::core::route_definition definition;
};

}  // namespace

TEST_CASE("a step that declares that it splits holds back a replay and a later id") {
    const route_with_step route{"chunks", R"({"x-mqb-traits":{"splits":true}})"};
    CHECK(route.replay_refusal().starts_with("other parts of the message may be committed"));
    CHECK(route.obstacle_to_later_id() == "steps[1].unique_id would give the same id to all parts of a message; run it before `chunks`");
}

TEST_CASE("a step does not split unless it declares that, whatever its name") {
    for (const route_with_step& route : {route_with_step{"chunks", "{}"}, route_with_step{"split", "{}"},
                                         route_with_step{"chunks", R"({"x-mqb-traits":{"splits":"yes"}})"}}) {
        CHECK(route.replay_refusal().empty());
        CHECK(route.obstacle_to_later_id().empty());
    }
}

TEST_CASE("a trait can depend on the options") {
    const auto splits_with = [](const char* config) {
        const char* const schema = R"({"x-mqb-traits":{"splits":{"if":{"by":"line"},"unless":{"dry_run":true}}}})";
        return !route_with_step{"chunks", schema, config}.replay_refusal().empty();
    };
    CHECK(splits_with(R"({"by":"line","dry_run":false})"));
    CHECK_FALSE(splits_with(R"({"by":"line","dry_run":true})"));
    CHECK_FALSE(splits_with(R"({"by":"none"})"));
    CHECK_FALSE(splits_with("{}"));
}

TEST_CASE("a route whose step declares ids uses stamps although its endpoints share a transaction") {
    for (const bool declares_ids : {false, true}) {
        route_with_step route{"order_id", declares_ids ? R"({"x-mqb-traits":{"id_option":"from"}})" : "{}"};
        route.types.endpoints.add("queue", std::make_shared<mqb::config::fakes::endpoint>("{}", 3, mqb::core::promises::exactly_once));
        route.definition.output = {"queue", "{}", "output", {}, {}};
        route.definition.requires_exactly_once = true;
        CHECK(mqb::core::uses_stamps(route.definition, route.types.endpoints, route.types.middlewares) == declares_ids);
    }
}
