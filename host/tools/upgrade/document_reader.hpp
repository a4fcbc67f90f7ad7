// Divides the text of a route file among its values. yaml-cpp reports neither comments nor where a value ends.
#pragma once

#include "host/tools/upgrade/element.hpp"

namespace mqb::host::upgrade {

// `text` has LF line endings, and `values` is the map that the loader has read from it. Throws refusal, with a text that starts with the
// line, for syntax that cannot be edited, such as the explicit key `? name`.
[[nodiscard]] document read_editable(const std::string& text, const config::node& values);

}  // namespace mqb::host::upgrade
