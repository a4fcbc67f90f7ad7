#include "host/tools/try/sample_case.hpp"

#include "core/points/route_points.hpp"
#include "core/schema/component_description.hpp"
#include "core/wall_time.hpp"
#include "host/config/secret_file.hpp"
#include "host/tools/test/mocks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace mqb::host {

namespace {

constexpr std::size_t max_reply_bytes = 1U << 20;

struct reply_argument {
    std::string point;  // empty: every endpoint that is asked
    std::string payload;
};

reply_argument split_reply(const std::string& argument) {
    const std::size_t sign = argument.find('=');
    if (sign == std::string::npos || argument.find_first_of("{[\"<@") == 0) return {{}, argument};
    return {argument.substr(0, sign), argument.substr(sign + 1)};
}

mock_answer answer_with(const std::string& payload) {
    mock_answer answer;
    answer.times = UINT64_MAX;
    answer.reply = written_message{payload};
    if (!payload.starts_with('@')) return answer;
    const auto content = config::read_small_file(payload.substr(1), max_reply_bytes);
    if (!content) throw std::invalid_argument("--reply: " + content.error().text);
    answer.reply->payload = *content;
    return answer;
}

// `asked` are the paths of the endpoints whose replies the route needs.
void add_replies(const try_options& options, const std::vector<std::string>& asked, core::route_points& points, test_case& test) {
    for (const std::string& argument : options.replies) {
        if (asked.empty()) throw std::invalid_argument("--reply: the route has no lookup or request");
        const reply_argument reply = split_reply(argument);
        const core::point* const target = reply.point.empty() ? nullptr : points.find(reply.point);
        bool is_used = reply.point.empty();
        for (const std::string& path : asked) {
            const core::point* owner = points.find(path);
            while (owner != nullptr && owner != target) owner = owner->parent;
            if (reply.point.empty() ? test.mocks.contains(path) : owner == nullptr) continue;
            test.mocks[path] = {answer_with(reply.payload)};
            is_used = true;
        }
        if (!is_used)
            throw std::invalid_argument(
                fmt::format("--reply: \"{}\" is no lookup or request; expected one of: {}", reply.point, fmt::join(asked, ", ")));
    }
}

bool connects_by_itself(const core::point& point, const config::known_types& types) {
    return point.role == core::point_role::step && core::description_of(types.middlewares.find(point.type)).traits.connects;
}

void add_metadata_options(const try_options& options, written_message& message) {
    for (const std::string& argument : options.metadata) {
        const std::size_t sign = argument.find('=');
        if (sign == 0 || sign == std::string::npos) throw std::invalid_argument("--metadata takes KEY=VALUE");
        message.set({argument.substr(0, sign), argument.substr(sign + 1)});
    }
}

}  // namespace

test_case sample_case(const std::vector<written_message>& messages, const try_options& options, const config::planned_route& route,
                      const config::known_types& types, std::vector<std::string>& warnings) {
    constexpr std::uint64_t second_ns = 1'000'000'000;
    test_case test;
    test.route = &route;
    test.until_ms = default_until_ms();
    test.start_ns = core::wall_time_ns() / second_ns * second_ns;
    core::route_points points{route.definition};
    test.skipped_steps = options.skipped_steps;
    for (const core::point& point : points.all()) {
        if (!connects_by_itself(point, types)) continue;
        test.skipped_steps.push_back(point.path);
        warnings.push_back(point.path + ": " + point.type + " needs a server, so messages bypass it here");
    }
    const std::vector<std::string> steps = step_names(route.definition);
    for (const std::string& name : options.skipped_steps)
        if (std::ranges::count(steps, name) == 0)
            throw std::invalid_argument(fmt::format("--skip: there is no step \"{}\"; the route has: {}", name, fmt::join(steps, ", ")));

    std::string input_path;
    std::vector<std::string> asked;
    core::route_definition definition = without_steps(route.definition, test.skipped_steps);
    each_mock(definition, types, [&](const core::endpoint_definition& endpoint, mock_role role) {
        if (role == mock_role::input && input_path.empty()) input_path = endpoint.path;
        if (role == mock_role::asked) asked.push_back(endpoint.path);
    });
    add_replies(options, asked, points, test);
    for (const std::string& path : asked)
        if (!test.mocks.contains(path))
            warnings.push_back(fmt::format("{0}: replies are empty here; give one with --reply '{0}=PAYLOAD'", path));

    // A millisecond apart, so that one has passed the route before the next arrives, unless a step holds it.
    for (written_message message : messages) {
        add_metadata_options(options, message);
        if (message.id.empty()) message.id = std::to_string(test.input.size() + 1);
        test.input.push_back({input_path, test.input.size(), std::move(message)});
    }
    return test;
}

std::vector<std::string> reply_files(const try_options& options) {
    std::vector<std::string> paths;
    for (const std::string& argument : options.replies) {
        const reply_argument reply = split_reply(argument);
        if (reply.payload.starts_with('@')) paths.push_back(reply.payload.substr(1));
    }
    return paths;
}

}  // namespace mqb::host
