#include "host/tools/copy/copy_schema.hpp"

#include "host/loading/abi_text.hpp"
#include "host/loading/format_state.hpp"

#include <glob.h>

#include <filesystem>

namespace mqb::host {

namespace {

std::vector<std::string> source_files(const std::string& path) {
    std::error_code ignored;
    if (std::filesystem::is_regular_file(path, ignored)) return {path};
    std::vector<std::string> files;
    for (const std::string& pattern : patterns_by_depth(path.ends_with('/') ? path + '*' : path)) {
        glob_t matches{};
        if (::glob(pattern.c_str(), GLOB_NOSORT, nullptr, &matches) == 0)
            files.insert(files.end(), matches.gl_pathv, matches.gl_pathv + matches.gl_pathc);
        ::globfree(&matches);
    }
    return files;
}

// Empty unless all readable files agree.
std::string common_state(const loading::plugin_format& format, const std::string& path, std::set<std::string>& warnings) {
    std::string common;
    for (const std::string& file : source_files(path)) {
        const std::string state = loading::state_of_file(format, file, warnings);
        if (common.empty()) common = state;
        if (!state.empty() && state != common) return {};
    }
    return common;
}

bool has_middlewares(const copy_end& end) { return end.endpoint->entries.size() > 1; }

bool has_format_option(const copy_end& end, std::string_view name) {
    const config::entry* options = end.endpoint->entries.front().value->find("format_options");
    return options && options->value->find(name);
}

bool passes_types(const copy_end& source) {
    const config::entry* option = source.endpoint->entries.front().value->find("source_types");
    return !option || option->value->text == "true";
}

}  // namespace

std::string inherited_state(const copy_end& source, const copy_end& target, loading::plugin_catalogue& catalogue,
                            std::set<std::string>& warnings) {
    if (!target.format.is_plugin() || source.format.selected != target.format.selected) return {};
    if (has_format_option(target, "schema") || has_format_option(target, "initial_state")) return {};
    const auto format = catalogue.find_format(target.format.selected);
    if (!format) return {};
    const auto options = config::read_schema(loading::view((*format)->table.schema));
    if (!options || !(*options)->find("initial_state")) return {};
    const bool keeps_rows = !has_middlewares(source) && !has_middlewares(target);
    std::set<std::string> losses;
    std::string state = keeps_rows ? common_state(**format, file_option(*source.endpoint, "path"), losses) : "";
    if (passes_types(source)) return state;
    warnings.merge(losses);
    if (state.empty())
        warnings.insert(
            "column types are inferred again and can differ from the source's, because they are kept only from local files "
            "with one schema and without steps; add ?source_types=true to the source");
    return state;
}

}  // namespace mqb::host
