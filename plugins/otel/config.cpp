#include "config.hpp"

#include <strings.h>
#include <cstdlib>
#include <sstream>

namespace mqb::otel {

namespace {

// "OpenTelemetry Environment Variable Specification": an empty one is not set.
std::string text_or(const char* value, const std::string& standard = {}) { return value && *value ? value : standard; }

// The setting for traces overrides the general one.
std::string exporter_setting(const std::string& name) {
    return text_or(std::getenv(("OTEL_EXPORTER_OTLP_TRACES_" + name).c_str()),
                   text_or(std::getenv(("OTEL_EXPORTER_OTLP_" + name).c_str())));
}

bool variable_is(const char* name, const char* word) { return ::strcasecmp(text_or(std::getenv(name)).c_str(), word) == 0; }

std::string decoded(std::string_view text) {
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    std::string out;
    for (text = text.substr(0, text.find_last_not_of(' ') + 1); !text.empty();) {
        unsigned char byte = 0;
        const bool is_escape = text[0] == '%' && text.size() > 2 && std::from_chars(&text[1], &text[2] + 1, byte, 16).ptr == &text[2] + 1;
        out += is_escape ? static_cast<char>(byte) : text[0];
        text.remove_prefix(is_escape ? 3 : 1);
    }
    return out;
}

std::map<std::string, std::string> pairs_of(const std::string& text, std::string_view name) {
    std::map<std::string, std::string> out;
    std::istringstream all(text);
    for (std::string one; std::getline(all, one, ',');) {
        const std::size_t sign = one.find('=');
        if (sign == one.npos || decoded(one).find_first_of("\r\n") != one.npos)
            throw sdk::bad_config(name, ": must have the form NAME=VALUE,NAME=VALUE");
        out[decoded(one.substr(0, sign))] = decoded(one.substr(sign + 1));
    }
    return out;
}

}  // namespace

destination config::where() const {
    destination out;
    if (variable_is("OTEL_SDK_DISABLED", "true") || variable_is("OTEL_TRACES_EXPORTER", "none")) return out;
    if (const std::string base = endpoint.value_or(text_or(std::getenv("OTEL_EXPORTER_OTLP_ENDPOINT"))); !base.empty())
        out.url = base + (base.ends_with('/') ? "v1/traces" : "/v1/traces");
    if (!endpoint) out.url = text_or(std::getenv("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"), out.url);
    if (out.url.empty()) return out;
    if (!out.url.starts_with("http://") && !out.url.starts_with("https://"))
        throw sdk::bad_config("endpoint: must begin with http:// or https://");
    if (!endpoint && exporter_setting("PROTOCOL") == "grpc")
        throw sdk::bad_config(
            "OTEL_EXPORTER_OTLP_PROTOCOL is grpc, but only http/protobuf is supported: set endpoint to the collector's HTTP port");
    out.ca_file = ca_file.value_or(exporter_setting("CERTIFICATE"));
    out.headers = pairs_of(headers.value_or(exporter_setting("HEADERS")), "headers");
    for (const sdk::json_member& option : secret_files.members)
        for (const sdk::json_value& part : option.value.items)
            if (const sdk::json_value* const file = part.find("file")) out.secret_paths.push_back(file->text);
    out.resource = pairs_of(text_or(std::getenv("OTEL_RESOURCE_ATTRIBUTES")), "OTEL_RESOURCE_ATTRIBUTES");
    std::string& name = out.resource.try_emplace("service.name", "mqbridge").first->second;
    name = service_name.value_or(text_or(std::getenv("OTEL_SERVICE_NAME"), name));
    return out;
}

double config::ratio() const {
    if (sample_ratio) return *sample_ratio;
    const std::string sampler = text_or(std::getenv("OTEL_TRACES_SAMPLER")), text = text_or(std::getenv("OTEL_TRACES_SAMPLER_ARG"), "1");
    if (!sampler.ends_with("traceidratio")) return sampler.ends_with("always_off") ? 0 : 1;
    double out = -1;
    std::from_chars(text.data(), text.data() + text.size(), out);
    if (!(out >= 0 && out <= 1)) throw sdk::bad_config("OTEL_TRACES_SAMPLER_ARG: must be a number from 0 to 1");
    return out;
}

}  // namespace mqb::otel
