// mq_bridge_ends: the endpoints that the arguments of `copy` stand for, in our language.
#pragma once

#include "host/config/environment.hpp"
#include "host/tools/copy/copy.hpp"
#include "host/tools/copy/uri_reader.hpp"

#include <optional>

namespace mqb::host {

struct translated_ends {
    config::node_ptr source, target;  // their variables are expanded
};

// Nothing after an error.
[[nodiscard]] std::optional<translated_ends> translate_ends(const copy_options& options, const schema_source& schemas,
                                                            const config::environment& variables, config::findings& found,
                                                            std::vector<std::string>& secrets);

}  // namespace mqb::host
