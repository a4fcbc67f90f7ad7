// A connector's routes, notes and variables.
#include "connector.hpp"

#include <mqb/base/credential_names.hpp>
#include <mqb/base/url.hpp>

#include <algorithm>
#include <cctype>

namespace mqb::connect_import {
namespace {

bool is_variable(std::string_view text) {
    if (!text.starts_with("${") || !text.ends_with('}')) return false;
    const auto name = text.substr(2, text.size() - 3);
    return name == variable_name(name);
}

bool is_secret_parameter(std::string_view name) { return base::is_credential_name(name, base::credential_use::imported); }

}  // namespace

std::string variable_name(std::string_view text) {
    std::string name;
    for (const char character : text) {
        const auto byte = static_cast<unsigned char>(character);
        name += std::isalnum(byte) != 0 ? static_cast<char>(std::toupper(byte)) : '_';
    }
    if (name.empty() || std::isdigit(static_cast<unsigned char>(name.front())) != 0) name.insert(name.begin(), '_');
    return name;
}

void override_default(node& endpoint, std::string_view option, node value, const std::string& effect) {
    if (endpoint.find(option) != nullptr) return;
    endpoint[option] = value;
    endpoint[option].comment("Without this, " + effect + ".");
}

// A variable can hold any extension.
void keep_uncompressed(node& endpoint, const std::string& name) {
    const std::string dotted = "." + name;
    for (const std::string_view part : {".gz", ".zst", ".lz4", "${"})
        if (dotted.find(part) != std::string::npos)
            override_default(endpoint, "compression", "none", "the extension selects a compression");
}

route& connector::add_route(std::string_view suffix) {
    route& added = routes.emplace_back();
    added.name = suffix.empty() ? name : name + "-" + std::string(suffix);
    if (!is_sink) return added;
    const auto topics = split(config.peek("topics"));
    added.topic = topics.size() == 1 ? topics.front() : "${metadata:mqb.src.kafka_topic}";
    return added;
}

void connector::note(std::string sentence) {
    if (std::ranges::find(notes, sentence) == notes.end()) notes.push_back(std::move(sentence));
}

std::string connector::secret(std::string_view key) {
    auto value = config.take(key, "");
    if (value.empty() || is_variable(value)) return value;
    return variable(key, key);
}

std::string connector::variable(std::string_view suffix, std::string_view meaning) {
    const auto full_name = variable_name(name + "_" + std::string(suffix));
    variables.emplace(full_name, meaning);
    return "${" + full_name + "}";
}

std::string connector::url_without_secrets(std::string_view key, std::string_view url) {
    std::string result(url);
    const auto hide = [&](std::size_t start, std::size_t end, const std::string& part) {
        if (start == end || is_variable(result.substr(start, end - start))) return;
        const auto meaning = "the " + part + " in " + std::string(key) + ", percent-encoded";
        result.replace(start, end - start, variable(std::string(key) + "_" + part, meaning));
    };
    for (auto mark = result.find_first_of("?&;"); mark != std::string::npos; mark = result.find_first_of("?&;", mark + 1)) {
        const auto equals = result.find_first_of("=?&;", mark + 1);
        if (equals == std::string::npos || result[equals] != '=') continue;
        const auto parameter = result.substr(mark + 1, equals - mark - 1);
        const auto end = result.find(result[mark] == ';' ? ';' : '&', equals);
        if (is_secret_parameter(parameter)) hide(equals + 1, std::min(end, result.size()), parameter);
    }
    // An unescaped password can contain any character, so it ends at the last `@` before the query.
    const auto authority = result.size() - base::split_url(result).after_scheme.size();
    const auto query = result.find('=', result.find('?', result.find('/', authority)));
    const auto at = result.rfind('@', query);
    const auto colon = result.find(':', authority);
    if (at != std::string::npos && colon < at) hide(colon + 1, at, "password");
    return result;
}

}  // namespace mqb::connect_import
