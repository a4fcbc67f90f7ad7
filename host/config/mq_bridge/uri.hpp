// uri: reads a URI of mq-bridge's `copy` as the endpoint that a route file of mq-bridge would have. translate_endpoint takes it from there.
#pragma once

#include "core/nested.hpp"
#include "host/config/finding.hpp"
#include "host/config/node.hpp"

#include <functional>
#include <string>
#include <string_view>

namespace mqb::config::mq_bridge {

// Reads a URI, without middlewares, whose scheme mq-bridge leaves to a plugin. Null after an error.
using plugin_uri_reader = std::function<node_ptr(std::string_view uri, core::side side)>;

// mq-bridge also expands `$NAME` in a URI. This writes it as `${NAME}`.
[[nodiscard]] std::string with_braced_variables(std::string_view uri);

// The variables of `uri` are expanded already, and all nodes get its position. Null after an error.
[[nodiscard]] node_ptr read_uri(const node& uri, core::side side, const plugin_uri_reader& of_plugin, findings& to);

// For `--resume`: reports an error unless the input names the position that it saves.
void require_position(const node& input, findings& to);

// For `--no-resume`: the input without its cursor.
[[nodiscard]] node_ptr without_cursor(const node_ptr& input);

}  // namespace mqb::config::mq_bridge
