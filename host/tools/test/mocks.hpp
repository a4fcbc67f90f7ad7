// mocks: what stands in a test for everything outside of the process, and what it has seen.
#pragma once

#include "host/tools/test/test_case.hpp"
#include "host/tools/test/test_clock.hpp"

namespace mqb::host {

struct seen_message {
    core::owned_message what;
    std::uint64_t at_ms = 0;
    std::string error = {};
    std::vector<rendered_option> rendered = {};  // by the output that has accepted it
};

struct observations {
    std::map<std::string, std::vector<seen_message>> sent;
    std::vector<seen_message> replies, dead_letters;
    std::map<std::size_t, std::string> settled;  // by the number of the input message
    std::map<const mock_answer*, std::uint64_t> used;
    core::route_snapshot end;
    std::vector<std::string> log;
};

// Of one run of a test.
struct test_stage {
    const test_case& test;
    test_clock clock{test.start_ns};
    observations seen = {};
    bool is_over = false;       // every send works at once from now on
    bool reads_singly = false;  // an input's batch has one message
};

// While routes are loaded: every endpoint and store of a plugin, with any configuration and all promises. No such plugin is opened.
void add_stand_ins(const config::type_names& unknown, config::known_types& to);

// asked: somebody needs its answers.
enum class mock_role { input, output, asked };
// The endpoints of a route that a test takes the place of: inputs first. `stores` gets its stores.
void each_mock(core::route_definition& route, const config::known_types& types,
               const std::function<void(core::endpoint_definition&, mock_role)>& visit,
               const std::function<void(core::nested_definition&)>& stores = {});

// The paths and names of all steps.
[[nodiscard]] std::vector<std::string> step_names(const core::route_definition& route);
[[nodiscard]] core::route_definition without_steps(core::route_definition route, const std::vector<std::string>& paths_or_names);

// The configuration of an output is `true` where it responds.
[[nodiscard]] std::shared_ptr<core::endpoint_factory> mocks_on(test_stage& stage);

}  // namespace mqb::host
