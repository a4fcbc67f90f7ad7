#include "prefixes.hpp"

namespace mqb::xml {

std::string_view find_unbound_name(std::string_view name, const sdk::json_value& value, std::set<std::string_view>& prefixes) {
    constexpr std::string_view declaration = "@xmlns:";
    for (const sdk::json_value& item : value.items) {
        if (const std::string_view unbound = find_unbound_name(name, item, prefixes); !unbound.empty()) return unbound;
    }
    if (value.is(sdk::json_kind::array)) return {};
    std::vector<std::string_view> own_prefixes;
    for (const sdk::json_member& member : value.members) {
        if (!member.name.starts_with(declaration)) continue;
        const std::string_view prefix = std::string_view(member.name).substr(declaration.size());
        if (prefixes.insert(prefix).second) own_prefixes.push_back(prefix);
    }
    if (name.starts_with('@')) name.remove_prefix(1);
    const std::size_t colon = name.rfind(':');
    const std::string_view qualifier = name.substr(0, colon);
    if (colon != std::string_view::npos && qualifier != "xml" && qualifier != "xmlns" && !prefixes.contains(qualifier)) return name;
    for (const sdk::json_member& member : value.members) {
        if (const std::string_view unbound = find_unbound_name(member.name, member.value, prefixes); !unbound.empty()) return unbound;
    }
    for (const std::string_view prefix : own_prefixes) prefixes.erase(prefix);
    return {};
}

}  // namespace mqb::xml
