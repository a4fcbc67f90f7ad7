#include "host/tools/copy/mq_bridge_ends.hpp"

#include "host/config/mq_bridge/translator.hpp"
#include "host/config/mq_bridge/uri.hpp"
#include "host/config/surface/option_tree.hpp"
#include "host/config/variables.hpp"

namespace mqb::host {

std::optional<translated_ends> translate_ends(const copy_options& options, const schema_source& schemas,
                                              const config::environment& variables, config::findings& found,
                                              std::vector<std::string>& secrets) {
    namespace mq_bridge = config::mq_bridge;
    const auto expanded = [&](const config::node_ptr& tree) { return config::expand_variables(tree, "", variables, found, secrets); };
    // mq-bridge expands variables before it parses, so one variable can hold a whole URI.
    const auto read = [&](const std::string& text, const std::string& name, core::side side) -> config::node_ptr {
        const std::size_t errors_before = found.error_count();
        const config::node_ptr uri = expanded(config::scalar_node(mq_bridge::with_braced_variables(text), {0, 0, found.source(name)}));
        if (found.error_count() != errors_before) return nullptr;
        const auto of_plugin = [&](std::string_view plugin_uri, core::side plugin_side) {
            const config::node_ptr endpoint = uri_reader{schemas, found}.read(plugin_uri, name, plugin_side);
            return endpoint ? expanded(endpoint) : nullptr;
        };
        return mq_bridge::read_uri(*uri, side, of_plugin, found);
    };
    translated_ends ends{read(options.source, "SOURCE", core::consumer_side), read(options.target, "TARGET", core::publisher_side)};
    if (!ends.source || !ends.target) return std::nullopt;
    if (options.resume) mq_bridge::require_position(*ends.source, found);
    if (options.no_resume) ends.source = mq_bridge::without_cursor(ends.source);

    const std::string advice = "for the options of mqbridge, use `mqbridge transfer`";
    const auto [source, target] = mq_bridge::translate_ends({ends.source, ends.target}, {.advice = advice}, found);
    if (found.has_errors()) return std::nullopt;
    return translated_ends{source, target};
}

}  // namespace mqb::host
