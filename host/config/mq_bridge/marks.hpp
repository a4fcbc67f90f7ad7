// marks: recognizes a file of mq-bridge by the forms that our language never has.
#pragma once

#include "host/config/node.hpp"

#include <string>

namespace mqb::config::mq_bridge {

// What shows that the file is mq-bridge's, as a clause that can follow "because". Empty if nothing does.
[[nodiscard]] std::string find_mark(const node& root);

// The content of the wrapper `{config: {…}}` of an exported file; null if the file has none.
[[nodiscard]] node_ptr wrapped_content(const node& root);

}  // namespace mqb::config::mq_bridge
