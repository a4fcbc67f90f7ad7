#include "host/tools/copy/copy_files.hpp"

#include "host/tools/common/file_extension.hpp"

#include <mqb/base/url.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <fnmatch.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>
#include <span>
#include <string_view>

namespace mqb::host {

namespace {

using config::node;
using config::node_ptr;
using config::shape;

// The length of the scheme or parameter name at the start of the text.
std::size_t leading_name_length(std::string_view text) {
    const auto is_in_name = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '+' || c == '.'; };
    return static_cast<std::size_t>(std::ranges::find_if_not(text, is_in_name) - text.begin());
}

bool starts_with_name_and(std::string_view text, char next) {
    const std::size_t length = leading_name_length(text);
    return length != 0 && text.substr(length).starts_with(next);
}

bool path_exists(const std::string& path) {
    std::error_code ignored;
    return std::filesystem::exists(path, ignored);
}

// A `?` that does not start a parameter is a wildcard.
std::size_t plain_path_length(const std::string& text) {
    if (path_exists(text)) return text.size();
    for (std::size_t i = 0; i < text.size(); ++i)
        if (text[i] == '|' || (text[i] == '?' && starts_with_name_and(std::string_view{text}.substr(i + 1), '='))) return i;
    return text.size();
}

struct file_type {
    std::string extension;  // in lower case, without the suffixes of compression and encryption
    std::string compression = "none";
};

file_type file_type_of(std::string path) {
    file_type out;
    out.extension = lower_case_extension(path);
    const auto remove_extension = [&] {
        path.resize(path.size() - out.extension.size());
        out.extension = lower_case_extension(path);
    };
    if (out.extension == ".enc") remove_extension();
    if (out.extension == ".gz") out.compression = "gzip";
    if (out.extension == ".zst") out.compression = "zstd";
    if (out.extension == ".lz4") out.compression = "lz4";
    if (out.compression != "none") remove_extension();
    return out;
}

// The path of SCHEME://HOST/PATH, without parameters.
std::string path_in_url(const std::string& uri) {
    const std::string url = uri.substr(0, plain_path_length(uri));
    const base::url_parts parts = base::split_url(url);
    const std::size_t path = parts.has_scheme ? url.find('/', parts.origin.size()) : std::string::npos;
    return path == std::string::npos ? std::string{} : url.substr(path);
}

bool is_binary_extension(std::string_view extension) {
    constexpr std::array<std::string_view, 13> binary{".7z",  ".avro", ".bz2", ".ods",  ".orc", ".pdf", ".rar",
                                                      ".tar", ".tgz",  ".xls", ".xlsx", ".xz",  ".zip"};
    return std::ranges::count(binary, extension) != 0;
}

std::string unsupported_type(const std::string& path, const std::string& extension, const config::format_rules& rules) {
    std::string known;
    for (const auto& entry : rules.extensions) known += entry.first + ", ";
    return fmt::format(
        "\"{}\": {} files are not supported; use {}a format plugin or plain text, optionally compressed as .gz, .zst or .lz4", path,
        extension, known);
}

// An endpoint's first key is its type.
std::string endpoint_option(const node& endpoint, const std::string& name) {
    const config::entry* option = endpoint.entries.front().value->find(name);
    return option ? option->value->text : std::string{};
}

// The map with `value` under the nested keys. The same pointer if a value is there already.
node_ptr with_default_at(const node_ptr& map, std::span<const std::string> keys, const std::string& value) {
    if (map->what != shape::map && map->what != shape::null) return map;
    const config::entry* existing = map->find(keys.front());
    if (existing && keys.size() == 1) return map;
    auto created = std::make_shared<node>();
    created->at = map->at;
    if (keys.size() == 1) {
        created->what = shape::scalar;
        created->text = value;
    }
    const node_ptr inner = keys.size() == 1 ? created : with_default_at(existing ? existing->value : created, keys.subspan(1), value);
    if (existing && inner == existing->value) return map;
    auto out = std::make_shared<node>(*map);
    out->what = shape::map;
    if (existing) {
        std::ranges::find(out->entries, keys.front(), &config::entry::key)->value = inner;
    } else {
        out->entries.push_back({keys.front(), map->at, inner});
    }
    return out;
}

node_ptr with_target_defaults(node_ptr endpoint, const config::format_rules& rules, const std::string& key) {
    const auto defaults = rules.target_defaults.find(key);
    if (defaults == rules.target_defaults.end()) return endpoint;
    for (const auto& [option, value] : defaults->second) endpoint = with_option_default(endpoint, option, value);
    return endpoint;
}

// The endpoint's own `auto` recognises only lower-case suffixes.
node_ptr with_compression(const node_ptr& endpoint, const std::string& compression) {
    if (compression == "none" || endpoint_option(*endpoint, "compression") != "auto") return endpoint;
    auto options = std::make_shared<node>(*endpoint->entries.front().value);
    std::erase_if(options->entries, [](const config::entry& e) { return e.key == "compression"; });
    auto replaced = std::make_shared<node>(*endpoint);
    replaced->entries.front().value = options;
    return with_option_default(replaced, "compression", compression);
}

// Whether an input that reads a pattern or a directory would also read the file.
bool pattern_matches(std::string pattern, const std::string& file) {
    if (pattern.ends_with('/')) pattern += '*';
    if (pattern.find_first_of("*?[") == std::string::npos) return false;
    const auto resolved = [](const std::string& path) {
        std::error_code ignored;
        return std::filesystem::weakly_canonical(std::filesystem::absolute(path, ignored), ignored).string();
    };
    return ::fnmatch(resolved(pattern).c_str(), resolved(file).c_str(), FNM_PATHNAME | FNM_PERIOD) == 0;
}

void yield_to_plugin(implied_format& implied, loading::plugin_catalogue& catalogue) {
    if (std::ranges::count(implied.rules->replaceable, implied.selected) == 0 || !catalogue.find_format(implied.selected)) return;
    auto rules = std::make_shared<config::format_rules>(*implied.rules);
    std::erase(rules->built_in, implied.selected);
    implied.rules = std::move(rules);
}

}  // namespace

node_ptr with_option_default(const node_ptr& endpoint, const std::string& dotted_name, const std::string& value) {
    std::vector<std::string> keys{endpoint->entries.front().key, ""};
    for (const char c : dotted_name) {
        if (c == '.')
            keys.emplace_back();
        else
            keys.back() += c;
    }
    return with_default_at(endpoint, keys, value);
}

bool implied_format::is_plugin() const { return rules && !selected.empty() && std::ranges::count(rules->built_in, selected) == 0; }

std::vector<std::string> patterns_by_depth(const std::string& pattern) {
    constexpr std::size_t max_depth = 8;
    const std::size_t start = fmt::format("/{}/", pattern).find("/**/");
    if (start == std::string::npos) return {pattern};
    const std::string rest = start + 3 < pattern.size() ? pattern.substr(start + 3) : "*";
    std::vector<std::string> patterns;
    for (std::string level = pattern.substr(0, start); patterns.size() <= max_depth; level += "*/") patterns.push_back(level + rest);
    return patterns;
}

copy_argument read_copy_argument(const std::string& text) {
    const std::string head = text.substr(0, text.find_first_of("?|"));
    if (head == "-" || head == "stdio:") return {text, std::nullopt, true};
    const std::size_t length = plain_path_length(text);
    if (length == 0 || starts_with_name_and(text, ':')) return {text, std::nullopt, false};
    copy_argument out{"file:", text.substr(0, length), false};
    base::append_percent_encoded(out.uri, *out.path, [](char) { return false; });
    out.uri += text.substr(length);
    return out;
}

core::result<implied_format> infer_format(const copy_argument& argument, const node& endpoint, const config::schema& options,
                                          loading::plugin_catalogue& catalogue) {
    implied_format implied;
    bool has_url = false;
    for (const config::property& option : options.properties) {
        if (option.what.formats && !option.what.formats->other_format.empty()) implied.rules = option.what.formats;
        if (option.what.uri == "driver") has_url = true;
    }
    implied.has_must_exist = options.find("must_exist") != nullptr;
    const auto refusal = [](std::string text) { return core::failure{core::status::bad_config, std::move(text)}; };
    implied.selected = endpoint_option(endpoint, implied.rules ? implied.rules->name_option : "format");
    if (implied.rules) yield_to_plugin(implied, catalogue);
    if (!implied.rules || (!argument.path && !has_url)) return implied;

    const std::string name = argument.path.value_or(path_in_url(argument.uri));
    const file_type type = file_type_of(name);
    const auto built_in = implied.rules->extensions.find(type.extension);
    std::vector<std::string> formats =
        built_in == implied.rules->extensions.end() ? catalogue.formats_with_extension(type.extension) : std::vector{built_in->second};
    implied.has_known_extension = !formats.empty();
    // A URL with an explicit format keeps all of its meaning, whatever it ends in.
    implied.is_file_name = argument.path || (implied.has_known_extension && implied.selected.empty());
    implied.compression = type.compression;
    if (!implied.is_file_name || !implied.selected.empty()) return implied;
    if (formats.size() > 1)
        return refusal(fmt::format("\"{}\" could be {}; choose one with ?format=NAME", name, fmt::join(formats, " or ")));
    if (formats.empty() && is_binary_extension(type.extension)) return refusal(unsupported_type(name, type.extension, *implied.rules));
    implied.selected = formats.empty() ? implied.rules->other_format : formats.front();
    yield_to_plugin(implied, catalogue);
    return implied;
}

node_ptr with_inferred_options(const copy_end& own, const copy_end& opposite, bool is_target) {
    if (!own.format.rules) return own.endpoint;
    const config::format_rules& rules = *own.format.rules;
    node_ptr endpoint = own.endpoint;
    if (is_target && opposite.format.is_plugin()) endpoint = with_target_defaults(endpoint, rules, "plugin>" + own.format.selected);
    if (own.argument.is_standard_stream && opposite.format.is_file_name)
        return with_option_default(endpoint, rules.name_option,
                                   opposite.format.has_known_extension ? rules.stream_format : rules.other_format);
    if (!own.format.is_file_name) return endpoint;
    endpoint = with_option_default(endpoint, rules.name_option, own.format.selected);
    endpoint = with_compression(endpoint, own.format.compression);
    if (!is_target && own.format.has_must_exist) endpoint = with_option_default(endpoint, "must_exist", "true");
    return is_target ? with_target_defaults(endpoint, rules, own.format.selected) : endpoint;
}

std::string file_option(const node& endpoint, const std::string& name) {
    const config::entry* file = endpoint.find("file");
    const config::entry* option = file ? file->value->find(name) : nullptr;
    return option ? option->value->text : std::string{};
}

std::string source_problem(const copy_argument& source) {
    if (!source.path || source.path->find_first_of("*?[") != std::string::npos) return {};
    std::error_code failed;
    const std::filesystem::file_status status = std::filesystem::status(*source.path, failed);
    if (failed) return fmt::format("cannot read \"{}\": {}", *source.path, failed.message());
    if (std::filesystem::is_directory(status) && !source.path->ends_with('/'))
        return fmt::format("\"{0}\" is a directory; to copy the files in it, use a pattern such as '{0}/*.csv'", *source.path);
    return {};
}

std::string target_problem(const copy_argument& target, const std::string& source_pattern, bool appends, bool is_appendable) {
    if (appends && !is_appendable) return "--append is not possible in the target's format; write to a new file instead";
    if (!target.path) return {};
    if (pattern_matches(source_pattern, *target.path))
        return fmt::format("\"{}\" matches the source \"{}\", so the copy would read its own output; choose another name or directory",
                           *target.path, source_pattern);
    std::error_code failed;
    const std::uintmax_t size = std::filesystem::file_size(*target.path, failed);
    if (failed || size == 0 || appends || *target.path == "/dev/stdout") return {};
    if (!is_appendable)
        return fmt::format("\"{}\" already exists and was not changed; remove it first, or choose another name", *target.path);
    return fmt::format("\"{}\" already exists and was not changed; remove it first, or use --append to add to it", *target.path);
}

}  // namespace mqb::host
