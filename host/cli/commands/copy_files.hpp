// Plain file paths as arguments of `copy`, and the file options that the command chooses for the user.
#pragma once

#include "host/config/node.hpp"

#include <optional>
#include <string>

namespace mqb::host {

// SOURCE or TARGET.
struct copy_argument {
    std::string uri;                  // a plain path is rewritten as a file: URI
    std::optional<std::string> path;  // set only for a plain path, without its parameters
    bool is_standard_stream = false;
};

// An argument without a scheme is a path. It is taken literally up to the first `?NAME=` or `|`.
[[nodiscard]] copy_argument read_copy_argument(const std::string& text);

// The endpoint with the format and compression that the extension of a plain path implies, unless they are set already. A standard
// stream opposite a plain path carries bare payloads. Other endpoints are returned unchanged.
[[nodiscard]] config::node_ptr with_inferred_options(const config::node_ptr& endpoint, const copy_argument& own,
                                                     const copy_argument& opposite, bool is_target);

// The value of an option of a file endpoint; empty if it is not set or the endpoint is not a file.
[[nodiscard]] std::string file_option(const config::node& endpoint, const std::string& name);

// Why a plain path cannot be used; empty if it can, or if the argument is a URI.
[[nodiscard]] std::string unsupported_type(const copy_argument& argument, const config::node& endpoint);
[[nodiscard]] std::string source_problem(const copy_argument& source);
[[nodiscard]] std::string target_problem(const copy_argument& target, const std::string& source_pattern, bool appends);

}  // namespace mqb::host
