// The options of the xml middleware.
#pragma once

#include "conversion/middleware.hpp"

namespace mqb::xml {

enum class namespace_rule { keep, strip };
enum class mixed_content_rule { warn, group, keep, fail };

struct config : conversion::common_config {
    static constexpr std::string_view name = "xml";
    static constexpr std::string_view content_type = "application/xml";

    std::optional<std::string> root;
    std::vector<std::string> arrays;
    namespace_rule namespaces = namespace_rule::keep;
    mixed_content_rule mixed_content = mixed_content_rule::warn;
    bool trim = false;
    bool ignore_doctype = false;
    std::optional<std::string> encoding;
    std::optional<bool> declaration;
    int max_depth = 0;

    static constexpr auto options() {
        using sdk::option;
        constexpr std::string_view only_to_json = R"([{"with":{"to":"xml"},"text":"has no effect with `to: xml`"}])";
        const auto own_options = sdk::options(
            option("root", &config::root)
                .doc("The name of the root element. The JSON is then its content, instead of an object with the root as its only key."),
            option("arrays", &config::arrays)
                .warns(only_to_json)
                .doc("The elements that become arrays even if they occur once: names such as `item`, or paths such as `order/item`."),
            option("namespaces", &config::namespaces)
                .by_default("keep")
                .value("keep", namespace_rule::keep)
                .value("strip", namespace_rule::strip)
                .warns(only_to_json)
                .doc("Whether namespace prefixes and `xmlns` attributes appear in the JSON."),
            option("mixed_content", &config::mixed_content)
                .by_default("warn")
                .value("warn", mixed_content_rule::warn)
                .value("group", mixed_content_rule::group)
                .value("keep", mixed_content_rule::keep)
                .value("fail", mixed_content_rule::fail)
                .warns(only_to_json)
                .doc("What happens to content whose order a JSON object cannot hold. `group` groups it by name, and `warn` also logs the "
                     "first "
                     "case. `keep` lists it in order under `#content`. `fail` rejects the message."),
            option("trim", &config::trim).by_default(false).warns(only_to_json).doc("Removes the whitespace around each element's text."),
            option("ignore_doctype", &config::ignore_doctype)
                .by_default(false)
                .warns(only_to_json)
                .doc("Skips a DOCTYPE instead of rejecting the document. Its entities and default attributes are never used."),
            option("encoding", &config::encoding)
                .doc("The character encoding of the XML, such as `ISO-8859-1`. By default the declared one is read, and UTF-8 is written."),
            option("declaration", &config::declaration)
                .warns(R"([{"with":{"to":"json"},"text":"has no effect with `to: json`"}])")
                .doc("Whether an XML declaration is written. By default it is written only for an encoding other than UTF-8."),
            option("max_depth", &config::max_depth).by_default(60).at_least(1).at_most(300).doc("The maximum nesting of elements."));
        return direction_option(name) + own_options + limit_options();
    }

    void check(std::uint32_t side) const;
    std::unique_ptr<conversion::converter> make_converter() const;
};

}  // namespace mqb::xml
