// outline: the commands explain and graph.
#include "host/config/near_match.hpp"
#include "host/route_pattern.hpp"
#include "host/server/exit_code.hpp"
#include "host/tools/common/check_report.hpp"
#include "host/tools/common/file_extension.hpp"
#include "host/tools/common/files.hpp"
#include "host/tools/explain/commands.hpp"
#include "host/tools/explain/drawing.hpp"
#include "host/tools/explain/explanation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iostream>

namespace mqb::host {

namespace {

int write_outlines(const outline_options& options, const auto& text_of) {
    const loaded_routes loaded = load_routes(options.files, options.plugins);
    if (!is_good(loaded)) return print_check(loaded), exit_bad_input;
    (void)tell_findings(loaded);
    const scrubber clean{loaded.secrets};
    std::vector<route_outline> all;
    std::vector<std::string> names;
    for (const config::planned_route& one : loaded.routes)
        if (one.has && (selects_route(options.route, names.emplace_back(one.definition.name)) || options.route.empty()))
            all.push_back(outline_of(one, loaded.types, clean));
    if (!all.empty()) return write_text(options.output, text_of(all, loaded.types)) ? exit_done : exit_failed;
    std::cerr << (options.route.empty() ? "no route can be shown, because the plugins that they need are unusable"
                                        : "the route \"" + options.route + "\" does not exist or needs an unusable plugin")
              << config::did_you_mean(options.route, names) << '\n';
    return exit_bad_input;
}

}  // namespace

int explain(const outline_options& options) { return write_outlines(options, options.json ? explanation_json : explanation_text); }

int graph(const outline_options& options) {
    const std::string extension = lower_case_extension(options.output);
    const std::string format = options.format.empty() && !extension.empty() ? extension.substr(1) : options.format;
    constexpr std::string_view unsupported[] = {"bmp", "eps", "gif", "htm",  "html", "jpeg", "jpg",
                                                "pdf", "png", "ps",  "svgz", "tif",  "tiff", "webp"};
    if (std::ranges::count(unsupported, format) != 0) {
        std::cerr << fmt::format(
            "graph: cannot write {} files; the formats are svg (.svg), mermaid (.mmd) and dot (.dot). Graphviz converts "
            "dot to other formats: mqbridge graph FILE | dot -Tpng -o graph.png\n",
            extension);
        return exit_bad_input;
    }
    return write_outlines(options, [&](const std::vector<route_outline>& routes, const config::known_types&) {
        const std::vector<drawing> all(routes.begin(), routes.end());
        return format == "svg" ? as_svg(all) : format == "mermaid" || format == "mmd" ? as_mermaid(all) : as_dot(all);
    });
}

}  // namespace mqb::host
