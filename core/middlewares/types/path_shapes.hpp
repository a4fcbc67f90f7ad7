// Reads, removes and writes the shapes at paths, as expressions/library/paths.cpp does with values.
#pragma once

#include "core/expressions/library/field_path.hpp"
#include "core/middlewares/types/shape.hpp"

#include <functional>

namespace mqb::core::shapes {

using expressions::collections::field_path;
using path_list = std::vector<field_path>;
using shape_change = std::function<shape(const shape&)>;

[[nodiscard]] shape read_at(const shape& root, const expressions::path& path);
// These two take no wildcards.
[[nodiscard]] shape read_at(const shape& root, field_path path);
[[nodiscard]] shape written_at(shape root, field_path path, shape content);

[[nodiscard]] shape omitted(const shape& root, const path_list& paths);
[[nodiscard]] shape picked(const shape& root, const path_list& paths);
[[nodiscard]] shape updated(const shape& root, const path_list& paths, const shape_change& change);
// `paths` has each old path before its new one.
[[nodiscard]] shape renamed(const shape& root, const path_list& paths);
// After a step has written a value of an unknown type at its option `into`.
[[nodiscard]] shape enriched(shape root, std::string_view into);

}  // namespace mqb::core::shapes
