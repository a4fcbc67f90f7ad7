// The types of a payload after `get` has written a value into it.
#pragma once

#include "types/notation.hpp"

#include <algorithm>

namespace mqb::cache {

// Makes the field at a dotted path unknown, and with it a list or a map that the path leads through.
inline void forget_type(types::field& parent, std::string_view path) {
    if (parent.type.kind == types::type_kind::json && !path.empty()) return;
    if (parent.type.kind != types::type_kind::object || path.empty()) {
        parent = {parent.name};
        return;
    }
    const std::string_view name = path.substr(0, path.find('.'));
    if (!parent.find(name) && !parent.find(path)) parent.children.push_back({std::string(name)});
    for (types::field& member : parent.children)
        if (member.name == name || member.name == path) forget_type(member, path.substr(std::min(member.name.size() + 1, path.size())));
}

// A malformed notation stays, so that the output reports it.
inline std::string types_after_get(std::string_view notation, std::string_view into) try {
    types::field root = types::parse_passing_notation(notation, types::metadata_key);
    forget_type(root, into);
    return types::notation_of(root);
} catch (const types::type_error&) { return std::string(notation); }

}  // namespace mqb::cache
