#include "types/type.hpp"

#include <algorithm>

namespace mqb::types {

const field* field::find(std::string_view member) const noexcept {
    if (type.kind != type_kind::object) return nullptr;
    const auto found = std::ranges::find(children, member, &field::name);
    return found == children.end() ? nullptr : &*found;
}

field object_of(std::vector<field> members) { return {.type = {type_kind::object}, .children = std::move(members)}; }

field list_of(field element) {
    field list{.type = {type_kind::list}};
    element.name = "element";
    list.children.push_back(std::move(element));
    return list;
}

field map_of(field value, value_type key) {
    field map{.type = {type_kind::map}};
    map.children.push_back({.name = "key", .type = key, .is_required = true});
    value.name = "value";
    map.children.push_back(std::move(value));
    return map;
}

}  // namespace mqb::types
