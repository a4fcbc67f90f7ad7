#include "host/tools/test/credential_variables.hpp"

#include "host/config/dotenv.hpp"
#include "host/config/env_file.hpp"
#include "host/config/environment.hpp"
#include "host/config/scalar.hpp"

#include <mqb/base/credential_names.hpp>

namespace mqb::host {

namespace {

std::string all_options_of(const core::endpoint_definition& endpoint) {
    std::string text = endpoint.config;
    for (const core::nested_definition& nested : endpoint.nested) text += all_options_of(nested.endpoint);
    for (const core::middleware_definition& step : endpoint.middlewares) {
        text += step.config;
        for (const core::nested_definition& nested : step.nested) text += all_options_of(nested.endpoint);
    }
    return text;
}

}  // namespace

void add_credential_variables(loaded_routes& loaded) {
    std::string options;
    for (const config::planned_route& route : loaded.routes)
        options += all_options_of(route.definition.input) + all_options_of(route.definition.output);
    config::environment variables = config::process_environment();
    config::findings reported_already;
    config::read_dotenv_file(".env", variables, reported_already);
    for (const auto& [name, value] : variables) {
        if (value.empty() || !base::is_credential_name(name, base::credential_use::shown)) continue;
        const std::string quoted = config::json_string(value);
        const std::string escaped = quoted.substr(1, quoted.size() - 2);
        if (options.find(escaped) == std::string::npos && !config::mentions_variable(options, name)) continue;
        loaded.secrets.push_back(value);
        if (escaped != value) loaded.secrets.push_back(escaped);
    }
}

}  // namespace mqb::host
