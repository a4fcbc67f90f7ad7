#include "host/tools/peek/rules.hpp"

#include "core/schema/component_description.hpp"
#include "host/config/surface/option_tree.hpp"

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <filesystem>
#include <stdexcept>

namespace mqb::host {

namespace {

// Throws std::exception with the reason of a refusal. A rule that is not fully understood is one, because skipping it could lose messages.
class peek_rewriter {
public:
    peek_rewriter(core::endpoint_definition& input, const peek_request& request)
        : input_(input), request_(request), options_(boost::json::parse(input.config)) {}

    peek_method run(const boost::json::array& rules) {
        if (boost::json::value* const origin = options_.as_object().if_contains("source_metadata")) *origin = true;
        for (const boost::json::value& rule : rules) {
            const boost::json::value* const condition = rule.as_object().if_contains("when");
            if (condition != nullptr && !evaluate(*condition, core::expressions::purpose::filter).as_bool()) continue;
            for (const auto& action : rule.as_object()) apply(action.key(), action.value());
        }
        input_.config = boost::json::serialize(options_);
        return method_;
    }

private:
    void apply(std::string_view action, const boost::json::value& argument) {
        if (action == "refuse") throw std::runtime_error(argument.as_string().c_str());
        if (action == "set") {
            for (const auto& option : argument.as_object()) options_.as_object()[option.key()] = option.value();
        } else if (action == "compute") {
            for (const auto& option : argument.as_object()) options_.as_object().insert_or_assign(option.key(), evaluate(option.value()));
        } else if (action == "remove") {
            for (const boost::json::value& option : argument.as_array()) remove(option.as_string().c_str());
        } else if (action == "needs_path") {
            require_path(evaluate(argument).as_string().c_str());
        } else if (action == "effect") {
            method_.effects.emplace_back(argument.as_string().c_str());
        } else if (action == "settle") {
            method_.settles = argument.as_bool();
        } else if (action == "live") {
            method_.is_live = argument.as_bool();
        } else if (action != "when") {
            throw std::runtime_error(fmt::format("its rule \"{}\" needs a later version of mqbridge", action));
        }
    }

    [[nodiscard]] boost::json::value evaluate(const boost::json::value& source,
                                              core::expressions::purpose use = core::expressions::purpose::transform) const {
        const auto expression = core::expressions::compile(source.as_string().c_str(), use);
        if (!expression) throw std::runtime_error("its surface has an invalid expression: " + expression.error().text);
        boost::json::object scope = options_.as_object();
        scope["peek"] = boost::json::object{{"follow", request_.follows}, {"max_held", request_.max_held}};
        const auto result = config::evaluate_on(*expression, boost::json::serialize(scope));
        if (!result) throw std::runtime_error("a rule of its surface failed: " + result.error().text);
        return *result;
    }

    // Also removes the store that the option may name.
    void remove(const std::string& option) {
        std::string pointer = '/' + option;
        std::ranges::replace(pointer, '.', '/');
        const std::size_t last_slash = pointer.rfind('/');
        boost::system::error_code ignored;
        boost::json::value* const parent = options_.find_pointer(pointer.substr(0, last_slash), ignored);
        if (parent != nullptr && parent->is_object()) parent->get_object().erase(pointer.substr(last_slash + 1));
        std::erase_if(input_.nested, [&](const core::nested_definition& part) { return (part.where + '/').starts_with(pointer + '/'); });
    }

    static void require_path(const std::string& path) {
        if (!std::filesystem::exists(path)) throw std::runtime_error(fmt::format("\"{}\" does not exist", path));
    }

    core::endpoint_definition& input_;
    const peek_request& request_;
    boost::json::value options_;
    peek_method method_;
};

}  // namespace

core::result<peek_method> apply_peek_rules(core::endpoint_definition& input, const config::known_types& types,
                                           const peek_request& request) try {
    const auto& rules = core::description_of(types.endpoints.find(input.type)).peek;
    if (!rules) throw std::runtime_error("it does not declare how to read without consuming");
    peek_method method = peek_rewriter{input, request}.run(rules->as_array());
    for (const core::middleware_definition& step : input.middlewares)
        if (!step.nested.empty())
            method.effects.push_back(
                fmt::format("the step {} runs as in a route, and can change the store or endpoint that it uses", step.type));
    return method;
} catch (const std::exception& refusal) {
    return core::failure{core::status::bad_config, fmt::format("this {} input cannot be peeked: {}", input.type, refusal.what())};
}

}  // namespace mqb::host
