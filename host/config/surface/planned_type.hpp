// For tests: plans the route `r` with one more endpoint type, whose schema the test writes.
#pragma once

#include "host/config/planned_text.hpp"

namespace mqb::config::fakes {

struct extra_type {
    std::string name;
    std::string schema;

    [[nodiscard]] planned plan_file(const std::string& text, const environment& from = {}) const {
        known_types types = make_types();
        types.endpoints.add(name, std::make_shared<endpoint>(schema, 3, core::promises::acknowledges | core::promises::ordered));
        planned result = plan({{"f.yaml", text}}, from, types);
        for (std::string& line : result.lines) line.erase(0, line.find(": ") + 2);  // the place
        return result;
    }

    [[nodiscard]] planned as_input(const std::string& options, const std::string& rest = "output: {sink: {}}") const {
        return plan_file("routes: {r: {input: {" + name + ": {" + options + "}}, " + rest + "}}");
    }

    [[nodiscard]] planned as_output(const std::string& options) const {
        return plan_file("routes: {r: {input: {queue: {}}, output: {" + name + ": {" + options + "}}}}");
    }

    // The JSON that the plugin receives.
    [[nodiscard]] std::string input_options(const std::string& options, const std::string& rest = "output: {sink: {}}") const {
        const planned result = as_input(options, rest);
        REQUIRE(result.lines == lines{});
        return result.routes.at(0).definition.input.config;
    }

    // The only finding about an input with these options, from the name of the option on.
    [[nodiscard]] std::string input_error(const std::string& options) const {
        const lines found = as_input(options).lines;
        const std::string prefix = "routes.r.input." + name + '.';
        CAPTURE(found);
        REQUIRE(found.size() == 1);
        REQUIRE(found.front().starts_with(prefix));
        return found.front().substr(prefix.size());
    }
};

}  // namespace mqb::config::fakes
