// Replaces references to config providers with variables.
#include "providers.hpp"

#include "connector.hpp"

namespace mqb::connect_import {

std::string file_stem(std::string_view path) {
    const auto name = path.substr(path.rfind('/') + 1);
    return std::string(name.substr(0, name.rfind('.')));
}

std::string provider_variables::name_of(const std::string& reference) {
    std::string& name = names_[reference];
    if (!name.empty()) return name;
    const auto parts = split(reference, ':');
    name = variable_name(parts.size() > 2 ? file_stem(parts[1]) + "_" + parts.back() : parts.back());
    while (variables_.contains(name)) name += "_" + std::to_string(names_.size());
    variables_[name] = "the value of " + reference;
    return name;
}

std::string provider_variables::replace(std::string_view value) {
    std::string result;
    for (auto start = value.find("${"); start != std::string_view::npos; start = value.find("${")) {
        const auto end = value.find('}', start);
        if (end == std::string_view::npos) break;
        const std::string reference(value.substr(start + 2, end - start - 2));
        result += value.substr(0, start + 2);
        // A shell's ${NAME:-default} loses its default, which can be a secret.
        const auto name = reference.substr(0, reference.find(":-"));
        if (name == variable_name(name)) variables_.emplace(name, "as in the configuration");
        result += split(name, ':').size() > 1 ? name_of(name) : name;
        value.remove_prefix(end);
    }
    return result.append(value);
}

}  // namespace mqb::connect_import
