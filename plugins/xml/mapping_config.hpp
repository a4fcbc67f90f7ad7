// The options that the xml middleware and the xml format share.
#pragma once

#include <mqb/sdk/option.hpp>

#include <optional>
#include <string>
#include <vector>

namespace mqb::xml {

enum class namespace_rule { keep, strip };
enum class mixed_content_rule { group, keep, fail };

struct mapping_config {
    std::vector<std::string> arrays;
    std::vector<std::string> objects;
    namespace_rule namespaces = namespace_rule::keep;
    mixed_content_rule mixed_content = mixed_content_rule::fail;
    bool trim = false;
    bool ignore_doctype = false;
    std::optional<std::string> encoding;
    int max_depth = 0;

    // `restricted` returns an option with the component's rule for where it applies.
    static constexpr auto decoding_options(auto restricted) {
        using sdk::option;
        return sdk::options(
            restricted(option("arrays", &mapping_config::arrays))
                .doc("The elements that become JSON arrays even if they occur only once: names such as `item`, or paths such as "
                     "`order/item`."),
            restricted(option("objects", &mapping_config::objects))
                .doc("The elements that become JSON objects even if they have no attributes, with their text under `#text`. Give names, "
                     "paths, or `*` for all elements."),
            restricted(option("namespaces", &mapping_config::namespaces))
                .by_default("keep")
                .value("keep", namespace_rule::keep)
                .value("strip", namespace_rule::strip)
                .doc("Whether namespace prefixes and `xmlns` attributes appear in the JSON."),
            restricted(option("mixed_content", &mapping_config::mixed_content))
                .by_default("fail")
                .value("group", mixed_content_rule::group)
                .value("keep", mixed_content_rule::keep)
                .value("fail", mixed_content_rule::fail)
                .doc("What happens to an element whose content has an order that a JSON object cannot hold, such as text between child "
                     "elements. `group` groups the content by name, and `keep` lists it in order under "
                     "`#content`. `fail` rejects the message."),
            restricted(option("trim", &mapping_config::trim)).by_default(false).doc("Removes the whitespace around each element's text."),
            restricted(option("ignore_doctype", &mapping_config::ignore_doctype))
                .by_default(false)
                .doc("Skips a DOCTYPE instead of rejecting the document. Its entities and default attributes are never used."));
    }
    static constexpr auto depth_option() {
        return sdk::options(sdk::option("max_depth", &mapping_config::max_depth)
                                .by_default(60)
                                .at_least(1)
                                .at_most(300)
                                .doc("The maximum number of levels to which XML elements may be nested."));
    }

    // Throws sdk::bad_config.
    void check_paths() const;
};

}  // namespace mqb::xml
