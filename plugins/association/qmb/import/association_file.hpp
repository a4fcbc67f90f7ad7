// The configuration file of the MessageQ queue message bridge: one association on each line.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace mqb::association::qmb {

struct queue_association {
    std::size_t line;
    std::string local, remote;  // remote is empty if a dynamic association has no initial target
    bool is_local_in_messageq, is_dynamic;
};

struct line_error {
    std::size_t line;
    std::string text;
};

struct association_file {
    std::vector<queue_association> associations;
    std::vector<line_error> errors;
};

// Why the name is not valid in that system; empty if it is.
std::string_view fault_of_name(std::string_view name, bool is_in_messageq);

// reply_name: the bridge's reply queues are this name after DMQ_ and MQS_.
association_file parse_association_file(std::string_view bytes, std::string_view reply_name);

}  // namespace mqb::association::qmb
