// Plain file paths as arguments of `transfer`, and the file options that the command chooses for the user.
#pragma once

#include "host/config/node.hpp"
#include "host/config/schema.hpp"
#include "host/loading/catalogue.hpp"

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

// What the name in an argument says about its format.
struct implied_format {
    std::shared_ptr<const config::format_rules> rules;  // null if the endpoint does not name files
    std::string selected;                               // by a parameter or by the extension
    std::string compression;
    bool has_known_extension = false;
    bool has_must_exist = false;  // the endpoint has that option
    bool is_file_name = false;    // a plain path, or a URL whose extension selected the format

    [[nodiscard]] bool is_plugin() const;
};

struct copy_end {
    copy_argument argument;
    config::node_ptr endpoint;
    implied_format format;
    std::shared_ptr<const config::schema> options;
};

// Fails for an extension that is ambiguous, or binary and claimed by no plugin.
[[nodiscard]] core::result<implied_format> infer_format(const copy_argument& argument, const config::node& endpoint,
                                                        const config::schema& options, loading::plugin_catalogue& catalogue);

// The endpoint with the format and compression that a file name implies, unless they are set already. A standard stream opposite a
// file name carries bare payloads. Other endpoints are returned unchanged.
[[nodiscard]] config::node_ptr with_inferred_options(const copy_end& own, const copy_end& opposite, bool is_target);

// The endpoint with the option, unless it is set already.
[[nodiscard]] config::node_ptr with_option_default(const config::node_ptr& endpoint, const std::string& dotted_name,
                                                   const std::string& value);

// The patterns that `**` stands for in a plugin format, up to eight directories deep.
[[nodiscard]] std::vector<std::string> patterns_by_depth(const std::string& pattern);

// The value of an option of a file endpoint; empty if it is not set or the endpoint is not a file.
[[nodiscard]] std::string file_option(const config::node& endpoint, const std::string& name);

// Why a plain path cannot be used; empty if it can, or if the argument is a URI.
[[nodiscard]] std::string source_problem(const copy_argument& source);
[[nodiscard]] std::string target_problem(const copy_argument& target, const std::string& source_pattern, bool appends, bool is_appendable);

}  // namespace mqb::host
