#include "element_decoder.hpp"

#include <mqb/sdk/broker/destination.hpp>

#include <utility>

namespace mqb::xml {

element_decoder::element_decoder(const mapping_config& options, std::function<void(const std::string&)> warn)
    : arrays_(options.arrays), objects_(options.objects), warn_(std::move(warn)), mixed_content_(options.mixed_content),
      parser_(options.max_depth, options.ignore_doctype), mapper_({.arrays = options.arrays,
                                                                   .objects = options.objects,
                                                                   .strips_namespaces = options.namespaces == namespace_rule::strip,
                                                                   .trims = options.trim,
                                                                   .keeps_order = options.mixed_content == mixed_content_rule::keep,
                                                                   .max_depth = options.max_depth}) {}

void element_decoder::append(std::string& json, pugi::xml_node element, std::string_view parent_path) {
    mapper_.append_root(json, element, parent_path);
    if (std::exchange(is_first_, false)) {
        report_missing_prefix("arrays", arrays_, element);
        report_missing_prefix("objects", objects_, element);
    }
    check_order(mapper_.reordered_element());
}

void element_decoder::release_memory() {
    parser_.clear();
    mapper_.release_memory();
}

void element_decoder::report_missing_prefix(std::string_view option, const std::vector<std::string>& paths, pugi::xml_node root) const {
    for (const std::string& path : paths) {
        const std::string name = path.substr(path.rfind('/') + 1);
        const std::string suffix = ':' + name;
        const pugi::xml_node prefixed = root.find_node([&](pugi::xml_node node) { return mapper_.key_of(node.name()).ends_with(suffix); });
        if (prefixed.empty() || !root.find_node([&](pugi::xml_node node) { return name == node.name(); }).empty()) continue;
        warn_(sdk::join(option, ": ", sdk::broker::quoted(path), " does not match ", sdk::broker::quoted(prefixed.name()),
                        "; add the prefix, or set `namespaces: strip`"));
    }
}

void element_decoder::check_order(pugi::xml_node element) const {
    if (element.empty() || mixed_content_ == mixed_content_rule::group) return;
    throw sdk::rejected("the content of ", sdk::broker::quoted(element.path()),
                        " loses its order in a JSON object; set `mixed_content` to `keep`, or to `group` to accept that");
}

}  // namespace mqb::xml
