#include "sdk/dropin/manifest.hpp"

#include "sdk/dropin/file_name.hpp"
#include "sdk/dropin/versions.hpp"

#include <mqb/plugin.h>
#include <mqb/base/text_decoding.hpp>

#include <boost/json/serialize.hpp>
#include <boost/json/stream_parser.hpp>

#include <unistd.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <stdexcept>

namespace mqb::dropin {

namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

constexpr std::uintmax_t max_manifest_bytes = 1U << 20;

[[noreturn]] void refuse_key(std::string_view key, std::string_view problem) {
    throw std::runtime_error('"' + std::string{key} + "\" " + std::string{problem});
}

json::object parse_document(std::string_view text) {
    json::stream_parser parser;
    boost::system::error_code error;
    const std::size_t parsed = parser.write(text.data(), text.size(), error);
    if (!error) parser.finish(error);
    if (error) {
        const auto line = 1 + std::ranges::count(text.substr(0, parsed), '\n');
        throw std::runtime_error("line " + std::to_string(line) + " is not valid JSON: " + error.message());
    }
    json::value document = parser.release();
    if (!document.is_object()) throw std::runtime_error("is not a JSON object");
    return std::move(document.get_object());
}

void check_type_name(const std::string& name) {
    const bool starts_with_letter = !name.empty() && name.front() >= 'a' && name.front() <= 'z';
    if (starts_with_letter && name.size() <= 64 && name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == name.npos) return;
    throw std::runtime_error("must be called NAME.plugin.json, where NAME matches [a-z][a-z0-9_]* and has at most 64 characters");
}

void check_top_keys(const json::object& document) {
    const json::value* const protocol = document.if_contains("protocol");
    if (!protocol || !protocol->is_int64() || protocol->get_int64() < 1)
        refuse_key("protocol", "must be an integer without quotes or a point, such as 1");
    constexpr std::array<std::string_view, 10> known{"protocol", "version", "licence", "oldest_host", "tested",
                                                     "run",      "schema",  "input",   "output",      "step"};
    for (const auto& member : document) {
        const std::string_view key = member.key();
        if (std::ranges::find(known, key) == known.end())
            refuse_key(key,
                       "is unknown; the keys are protocol, version, licence, oldest_host, tested, run, schema, input, output and step");
    }
}

std::string required_label(const json::object& document, const char* key) {
    const json::value* const value = document.if_contains(key);
    if (!value || !value->is_string() || value->get_string().empty()) refuse_key(key, "must be a string that is not empty");
    return std::string{value->get_string()};
}

std::string checked_oldest_host(const json::object& document) {
    if (!document.contains("oldest_host")) return {};
    std::string oldest_host = required_label(document, "oldest_host");
    if (const std::string fault = fault_in_oldest_host(oldest_host); !fault.empty()) throw std::runtime_error(fault);
    return oldest_host;
}

std::string checked_test_statement(const json::object& document) {
    if (!document.contains("tested")) return {};
    std::string tested = required_label(document, "tested");
    constexpr std::array<std::string_view, 5> known{"real_server", "partly", "stand_in", "never", "not_applicable"};
    if (!std::ranges::contains(known, tested)) refuse_key("tested", "must be real_server, partly, stand_in, never or not_applicable");
    return tested;
}

std::vector<std::string> string_list(const json::value& list, std::string_view key) {
    if (!list.is_array()) refuse_key(key, "must be a list of strings");
    std::vector<std::string> words;
    for (const json::value& word : list.get_array()) {
        if (!word.is_string()) refuse_key(key, "must be a list of strings");
        words.emplace_back(word.get_string().data(), word.get_string().size());
        if (words.back().find('\0') != std::string::npos) refuse_key(key, "must not contain a null character");
    }
    return words;
}

// Links stay unresolved, because the interpreter of a virtual environment is one.
json::array resolve_command(const json::value& run, const fs::path& directory, std::vector<fs::path>& files) {
    std::vector<std::string> words = string_list(run, "run");
    if (words.empty() || words.front().empty()) refuse_key("run", "must start with a program");
    json::array command;
    for (std::string& word : words) {
        if (word.starts_with("./") || word.starts_with("../")) word = (directory / word).lexically_normal().string();
        if (word.starts_with('/'))
            files.emplace_back(word);
        else if (command.empty() && word.find('/') != word.npos)
            refuse_key("run", "has a program that depends on the working directory; write ./" + word);
        command.emplace_back(json::string_view{word});
    }
    return command;
}

json::object checked_schema(const json::value* schema, std::string_view key) {
    if (!schema) return parse_document(R"({"type": "object", "properties": {}, "additionalProperties": false})");
    if (!schema->is_object()) refuse_key(key, "must be a JSON Schema object");
    const json::value* const description = schema->get_object().if_contains("description");
    if (description && !description->is_string()) refuse_key(key, "has a description that is not a string");
    // The host replaces the values of such options with handles.
    const std::string text = json::serialize(*schema);
    for (const char* const feature : {"template", "expressions", "endpoint", "store", "checkpoint-store", "formats"}) {
        const std::string keyword = std::string{"x-mqb-"} + feature;
        if (text.find('"' + keyword + "\":") != text.npos) refuse_key(key, "has " + keyword + ", which only a native plugin can use");
    }
    return schema->get_object();
}

role parse_role(const json::object& document, const std::string& key) {
    const json::object* const written = document.at(key).if_object();
    if (!written) refuse_key(key, "must be an object, such as {}");
    role parsed;
    parsed.settings = *written;
    if (const json::value* const names = written->if_contains("forward")) parsed.forwarded = string_list(*names, key + ".forward");
    parsed.settings.erase("forward");
    if (key == "step") parsed.settings.erase("schema");
    for (const char* const reserved : {"run", "protocol", "options"})
        if (written->contains(reserved) || std::ranges::count(parsed.forwarded, std::string{reserved}) != 0)
            refuse_key(key, std::string{"cannot set or forward "} + reserved);
    parsed.settings["run"] = document.at("run");
    parsed.settings["protocol"] = document.at("protocol");
    return parsed;
}

std::vector<component> parse_components(const json::object& document) {
    const json::object schema = checked_schema(document.if_contains("schema"), "schema");
    std::vector<component> components;
    if (document.contains("input") || document.contains("output")) {
        component& endpoint = components.emplace_back();
        endpoint.kind = MQB_ENDPOINT;
        endpoint.schema = schema;
        if (document.contains("input")) endpoint.roles[MQB_SIDE_CONSUMER] = parse_role(document, "input");
        if (document.contains("output")) endpoint.roles[MQB_SIDE_PUBLISHER] = parse_role(document, "output");
    }
    if (document.contains("step")) {
        component& step = components.emplace_back();
        step.kind = MQB_MIDDLEWARE;
        step.roles[MQB_SIDE_CONSUMER] = parse_role(document, "step");
        step.roles[MQB_SIDE_PUBLISHER] = step.roles.at(MQB_SIDE_CONSUMER);
        const json::value* const own_schema = document.at("step").get_object().if_contains("schema");
        step.schema = own_schema ? checked_schema(own_schema, "step.schema") : schema;
    }
    if (components.empty()) throw std::runtime_error(R"(has no role; add "input", "output" or "step", such as "step": {})");
    return components;
}

void check_named_files(const manifest& plugin) {
    const role& any_role = plugin.components.front().roles.begin()->second;
    const std::string program{any_role.settings.at("run").get_array().front().get_string()};
    for (const fs::path& file : plugin.files) {
        if (::access(file.c_str(), F_OK) != 0) refuse_key("run", "names " + file.string() + ", which is missing or out of reach");
        if (file.native() == program && ::access(file.c_str(), X_OK) != 0)
            refuse_key("run", "starts with " + program + ", which is not executable; use chmod +x, or put its interpreter first");
    }
}

}  // namespace

std::uint32_t component::sides() const noexcept {
    std::uint32_t bits = 0;
    for (const auto& entry : roles) bits |= entry.first;
    return bits;
}

manifest parse_manifest(std::string_view text, const std::string& name, const fs::path& directory) {
    check_type_name(name);
    const auto decoded = base::decode_text(text);
    if (!decoded) throw std::runtime_error(decoded.error().message());
    json::object document = parse_document(*decoded);
    manifest plugin;
    plugin.oldest_host = checked_oldest_host(document);  // first, because a later host may know more keys
    check_top_keys(document);
    plugin.tested = checked_test_statement(document);
    plugin.name = name;
    plugin.text = *decoded;
    plugin.version = required_label(document, "version");
    plugin.licence = required_label(document, "licence");
    json::value& run = document["run"];
    run = resolve_command(run, directory, plugin.files);
    plugin.components = parse_components(document);
    return plugin;
}

manifest read_manifest(const fs::path& file) {
    std::error_code error;
    const fs::path real = fs::canonical(file, error);
    if (error) throw std::runtime_error("cannot be read: " + error.message());
    if (!fs::is_regular_file(real, error)) throw std::runtime_error("is not a regular file");
    const std::uintmax_t size = fs::file_size(real);
    if (size > max_manifest_bytes) throw std::runtime_error("is larger than 1 MiB");
    std::string text(size, '\0');
    std::ifstream stream{real, std::ios::binary};
    if (!stream.read(text.data(), std::ssize(text))) throw std::runtime_error("cannot be read");
    const std::string file_name = file.filename().string();
    manifest plugin = parse_manifest(text, file_name.substr(0, file_name.rfind(manifest_suffix)), real.parent_path());
    check_named_files(plugin);
    return plugin;
}

}  // namespace mqb::dropin
