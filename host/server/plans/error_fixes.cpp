#include "host/server/plans/error_fixes.hpp"

#include "host/config/document.hpp"
#include "host/config/repair/repair.hpp"
#include "host/config/route_sources.hpp"
#include "host/runtime/required_plugins.hpp"
#include "host/server/plans/dialect_flag.hpp"
#include "host/server/services/load_services.hpp"

#include <algorithm>
#include <filesystem>

namespace mqb::host {

namespace {

// Empty unless each one is a regular file.
std::vector<std::pair<std::string, std::string>> texts_of_files(const std::vector<std::string>& names, const load_options& options) {
    const auto is_file = [](const std::string& name) {
        std::error_code missing;
        return std::filesystem::is_regular_file(name, missing);
    };
    std::vector<std::pair<std::string, std::string>> texts = options.texts;
    if (!texts.empty()) return std::ranges::all_of(texts, is_file, [](const auto& text) { return text.first; }) ? texts : decltype(texts){};
    config::findings ignored;
    for (const std::string& name : config::list_route_files(names, ignored)) {
        if (!is_file(name)) return {};
        if (auto text = config::read_document_text(name, ignored)) texts.emplace_back(name, std::move(*text));
    }
    return texts;
}

}  // namespace

void look_up_types(const config::route_set& set, const stand_ins& instead, loading::plugin_catalogue& catalogue,
                   config::known_types& types) {
    // Each round knows the types of one more level of endpoints in endpoints.
    while (true) {
        const config::type_names unknown = set.unknown_names(types);
        if (unknown.empty()) return;
        for (const char* type : replaceable_endpoints)  // a built-in endpoint gets no stand-in
            if (unknown.endpoints.contains(type) && !catalogue.find_endpoint(type)) look_up({{type}, {}, {}}, catalogue, types);
        if (instead.add_types != nullptr) instead.add_types(unknown, types);
        look_up(unknown, catalogue, types);
    }
}

void add_error_fixes(const std::vector<std::string>& names, const load_options& options, const stand_ins& instead,
                     const config::environment& variables, loading::plugin_catalogue& catalogue, loaded_routes& loaded) {
    const auto check = [&](const config::route_set& set, config::findings& found, std::vector<std::string>& secrets) {
        // After a syntax error, the catalogue can lack the files that the set names.
        if (set.all_settings().plugins != loaded.set.plugins || !check_required_plugins(set, catalogue, found)) return;
        look_up_types(set, instead, catalogue, loaded.types);
        if (instead.add_types == nullptr) (void)load_services(set, options.metrics_addr, catalogue, found, secrets);
        (void)config::plan_routes(set, loaded.types, found, secrets);
    };
    const auto texts = texts_of_files(names, options);
    if (!texts.empty())
        config::repair::explain_errors(texts, {variables, dialect_flag(), check, &loaded.types}, loaded.found, loaded.secrets);
}

}  // namespace mqb::host
