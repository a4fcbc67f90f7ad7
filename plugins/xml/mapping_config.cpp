#include "mapping_config.hpp"

#include "xml/syntax.hpp"

#include <mqb/sdk/broker/destination.hpp>

namespace mqb::xml {

namespace {

bool is_element_path(std::string path) {
    if (path.ends_with('/') || path.find("//") != std::string::npos) return false;
    std::erase(path, '/');
    return is_name(path);
}

void check_path(std::string_view option, const std::string& path, namespace_rule namespaces) {
    if (!is_element_path(path))
        throw sdk::bad_config(option, ": ", sdk::broker::quoted(path), " is not an element name or a path such as order/item");
    if (namespaces == namespace_rule::strip && path.find(':') != std::string::npos)
        throw sdk::bad_config(option, ": write ", sdk::broker::quoted(path), " without prefixes, because `namespaces` is `strip`");
}

}  // namespace

void mapping_config::check_paths() const {
    for (const std::string& path : arrays) check_path("arrays", path, namespaces);
    for (const std::string& path : objects) {
        if (path != "*") check_path("objects", path, namespaces);
    }
}

}  // namespace mqb::xml
