#include "host/cli/commands/copy_files.hpp"

#include "host/cli/file_extension.hpp"

#include <fmt/core.h>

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
    std::string format = "raw";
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
    if (out.extension == ".csv") out.format = "csv";
    if (out.extension == ".tsv") out.format = "tsv";
    if (out.extension == ".jsonl" || out.extension == ".ndjson") out.format = "jsonl";
    if (out.extension == ".json") out.format = "json_array";
    return out;
}

bool is_table_format(const std::string& format) { return format == "csv" || format == "tsv"; }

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

node_ptr with_file_default(const node_ptr& endpoint, std::vector<std::string> keys, const std::string& value) {
    keys.insert(keys.begin(), "file");
    return with_default_at(endpoint, keys, value);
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

}  // namespace

copy_argument read_copy_argument(const std::string& text) {
    const std::string head = text.substr(0, text.find_first_of("?|"));
    if (head == "-" || head == "stdio:") return {text, std::nullopt, true};
    const std::size_t length = plain_path_length(text);
    if (length == 0 || starts_with_name_and(text, ':')) return {text, std::nullopt, false};
    copy_argument out{"file:", text.substr(0, length), false};
    for (const char c : *out.path) out.uri += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    out.uri += text.substr(length);
    return out;
}

node_ptr with_inferred_options(const node_ptr& endpoint, const copy_argument& own, const copy_argument& opposite, bool is_target) {
    if (own.is_standard_stream && opposite.path)
        return with_file_default(endpoint, {"format"}, file_type_of(*opposite.path).format == "raw" ? "raw" : "jsonl");
    if (!own.path) return endpoint;
    const file_type type = file_type_of(*own.path);
    node_ptr out = with_file_default(endpoint, {"format"}, type.format);
    if (type.compression != "none" && file_option(*out, "compression") == "auto") {
        // The endpoint's `auto` recognises only lower-case suffixes.
        auto options = std::make_shared<node>(*out->find("file")->value);
        std::erase_if(options->entries, [](const config::entry& e) { return e.key == "compression"; });
        auto replaced = std::make_shared<node>(*out);
        std::ranges::find(replaced->entries, "file", &config::entry::key)->value = options;
        out = with_file_default(replaced, {"compression"}, type.compression);
    }
    if (is_target && is_table_format(file_option(*out, "format"))) out = with_file_default(out, {"csv", "escape_formulas"}, "true");
    return out;
}

std::string file_option(const node& endpoint, const std::string& name) {
    const config::entry* file = endpoint.find("file");
    const config::entry* option = file ? file->value->find(name) : nullptr;
    return option ? option->value->text : std::string{};
}

std::string unsupported_type(const copy_argument& argument, const node& endpoint) {
    if (!argument.path || !file_option(endpoint, "format").empty()) return {};
    constexpr std::array<std::string_view, 14> binary{".7z",  ".avro", ".bz2", ".ods", ".orc",  ".parquet", ".pdf",
                                                      ".rar", ".tar",  ".tgz", ".xls", ".xlsx", ".xz",      ".zip"};
    const std::string extension = file_type_of(*argument.path).extension;
    if (std::ranges::count(binary, extension) == 0) return {};
    return fmt::format(
        "\"{}\": {} files are not supported; use .csv, .tsv, .jsonl, .json or plain text, optionally compressed as .gz, .zst or .lz4",
        *argument.path, extension);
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

std::string target_problem(const copy_argument& target, const std::string& source_pattern, bool appends) {
    if (!target.path) return {};
    if (pattern_matches(source_pattern, *target.path))
        return fmt::format("\"{}\" matches the source \"{}\", so the copy would read its own output; choose another name or directory",
                           *target.path, source_pattern);
    std::error_code failed;
    const std::uintmax_t size = std::filesystem::file_size(*target.path, failed);
    if (failed || size == 0 || appends || *target.path == "/dev/stdout") return {};
    return fmt::format("\"{}\" already exists and was not changed; remove it first, or use --append to add to it", *target.path);
}

}  // namespace mqb::host
