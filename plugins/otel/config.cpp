#include "config.hpp"

#include <mqb/base/url.hpp>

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

std::string decoded(std::string_view text) { return base::percent_decoded(base::trim(text, " ")); }

// False if an entry is malformed. The others are still added.
bool read_pairs(const std::string& text, std::map<std::string, std::string>& pairs) {
    bool is_valid = true;
    std::istringstream entries(text);
    for (std::string entry; std::getline(entries, entry, ',');) {
        const std::size_t sign = entry.find('=');
        if (sign == entry.npos || decoded(entry).find_first_of("\r\n") != entry.npos)
            is_valid = false;
        else
            pairs[decoded(entry.substr(0, sign))] = decoded(entry.substr(sign + 1));
    }
    return is_valid;
}

bool is_http_url(std::string_view url) { return url.starts_with("http://") || url.starts_with("https://"); }

std::string traces_url(std::string_view base) {
    constexpr std::string_view path = "/v1/traces";
    if (base.empty()) return {};
    const std::string_view query = base.substr(std::min(base.find('?'), base.size()));
    base.remove_suffix(query.size());
    if (base.ends_with('/')) base.remove_suffix(1);
    return sdk::join(base, base.ends_with(path) ? "" : path, query);
}

std::string url_from_environment(std::vector<std::string>& warnings) {
    const std::string general = traces_url(text_or(std::getenv("OTEL_EXPORTER_OTLP_ENDPOINT")));
    std::string url = text_or(std::getenv("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"), general);
    if (url.empty()) return {};
    if (!is_http_url(url)) {
        warnings.emplace_back("nothing is traced: OTEL_EXPORTER_OTLP_ENDPOINT and its form for traces must begin with http:// or https://");
        return {};
    }
    if (exporter_setting("PROTOCOL") == "grpc") {
        warnings.emplace_back(
            "nothing is traced: OTEL_EXPORTER_OTLP_PROTOCOL is grpc, but only http/protobuf is supported; set url to the collector's "
            "HTTP port");
        return {};
    }
    return url;
}

double ratio_from_environment(std::vector<std::string>& warnings) {
    const std::string text = text_or(std::getenv("OTEL_TRACES_SAMPLER_ARG"), "1");
    double ratio = -1;
    std::from_chars(text.data(), text.data() + text.size(), ratio);
    if (ratio >= 0 && ratio <= 1) return ratio;
    warnings.emplace_back("OTEL_TRACES_SAMPLER_ARG is not a number from 0 to 1, so 1 is used");
    return 1;
}

}  // namespace

void config::check(std::uint32_t /*side*/) const {
    if (ca_file && tls.ca_file)
        throw sdk::bad_config("tls.ca_file: is another name for \"ca_file\", which is also set; remove one of them");
    std::vector<std::string> ignored;
    where(ignored);
}

destination config::where(std::vector<std::string>& warnings) const {
    destination out;
    if (variable_is("OTEL_SDK_DISABLED", "true") || variable_is("OTEL_TRACES_EXPORTER", "none")) return out;
    if (url && !is_http_url(*url)) throw sdk::bad_config("url: must begin with http:// or https://");
    out.url = url ? traces_url(*url) : url_from_environment(warnings);
    if (out.url.empty()) return out;
    if ((tls.required || ca_file) && out.url.starts_with("http://"))
        throw sdk::bad_config("tls is configured, but the collector's URL has no TLS scheme; use https://");
    out.ca_file = tls.ca_file.value_or(ca_file.value_or(exporter_setting("CERTIFICATE")));
    if (!read_pairs(headers.value_or(exporter_setting("HEADERS")), out.headers)) {
        if (headers) throw sdk::bad_config("headers: must have the form NAME=VALUE,NAME=VALUE");
        warnings.emplace_back("OTEL_EXPORTER_OTLP_HEADERS or its form for traces has an entry that is not NAME=VALUE, which is ignored");
    }
    for (const sdk::json_member& option : secret_files.members)
        for (const sdk::json_value& part : option.value.items)
            if (const sdk::json_value* const file = part.find("file")) out.secret_paths.push_back(file->text);
    if (!read_pairs(text_or(std::getenv("OTEL_RESOURCE_ATTRIBUTES")), out.resource))
        warnings.emplace_back("OTEL_RESOURCE_ATTRIBUTES has an entry that is not NAME=VALUE, which is ignored");
    std::string& name = out.resource.try_emplace("service.name", "mqbridge").first->second;
    name = service_name.value_or(text_or(std::getenv("OTEL_SERVICE_NAME"), name));
    return out;
}

sampler config::sampling(std::vector<std::string>& warnings) const {
    if (sample_ratio) return {*sample_ratio, parent_based.value_or(true)};
    const std::string name = text_or(std::getenv("OTEL_TRACES_SAMPLER"), "parentbased_always_on");
    sampler result{1, parent_based.value_or(name != "always_off")};
    if (name.ends_with("always_off"))
        result.ratio = 0;
    else if (name.ends_with("traceidratio"))
        result.ratio = ratio_from_environment(warnings);
    else if (!name.ends_with("always_on"))
        warnings.emplace_back("OTEL_TRACES_SAMPLER names an unsupported sampler, so every new trace is sampled");
    if (!parent_based && (name == "always_on" || name == "traceidratio"))
        warnings.push_back(sdk::join("OTEL_TRACES_SAMPLER is ", name,
                                     ", but a span with a parent follows the parent's decision unless parent_based is false"));
    return result;
}

}  // namespace mqb::otel
