// test_case: one test of a route, as its file says it. Its nodes are valid against the schema of tests.
#pragma once

#include "core/expressions/program.hpp"
#include "host/config/plan.hpp"
#include "host/tools/test/output_templates.hpp"
#include "host/tools/test/written_message.hpp"

#include <filesystem>
#include <functional>
#include <map>

namespace mqb::host {

struct mock_answer {
    config::position at;
    std::optional<core::expressions::program> when;
    std::uint64_t times = 0;
    std::uint64_t delay_ms = 0;
    core::send_result result = core::send_result::done;
    std::string error;
    std::optional<written_message> reply;
};

struct test_input {
    std::string from;
    std::uint64_t at_ms = 0;
    written_message message;
    config::position at = {};
};

struct test_case {
    std::string name;
    config::position at;
    const config::planned_route* route = nullptr;
    std::uint64_t until_ms = 0;
    std::vector<test_input> input;
    std::map<std::string, std::vector<mock_answer>> mocks;
    config::node_ptr expect;
    std::optional<std::uint64_t> start_ns;   // of the wall clock; none: the default, and expressions read the real clock
    bool runs_clock_inputs = false;          // instead of mocking them
    std::vector<std::string> skipped_steps;  // names or paths
    // What a trial has seen points into them.
    std::shared_ptr<const output_templates> templates = std::make_shared<const output_templates>();

    [[nodiscard]] std::int64_t start_ms() const noexcept;
};

// Tells what is wrong with the list `tests`, and what it expects that its route can never do.
[[nodiscard]] std::vector<test_case> read_tests(const config::entry& tests, const std::vector<config::planned_route>& routes,
                                                const config::known_types& types, config::findings& to);

// The value of a key; an empty one where it is missing.
[[nodiscard]] const config::node& field_of(const config::node& map, std::string_view key);
[[nodiscard]] std::uint64_t default_until_ms();
// NAME.test.yaml for NAME.yaml, and the other way round; empty: there is none.
[[nodiscard]] std::string file_beside(const std::filesystem::path& file);

}  // namespace mqb::host
