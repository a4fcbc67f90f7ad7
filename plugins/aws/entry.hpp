// A message in the form that both SQS and SNS accept.
#pragma once

#include "config.hpp"

namespace mqb::aws {

inline constexpr std::string_view binary_marker = "aws_binary_encoded";
inline constexpr broker::dialect aws_dialect{"aws.", {}};

struct entry {
    struct attribute {
        std::string name, value;  // a binary value is base64
        bool is_binary = false;
    };

    // Throws rejected.
    entry(std::uint64_t number, sdk::message_view message, const config& with, bool is_fifo, sdk::host_ref host,
          broker::omissions& left_out);

    std::uint64_t ticket;
    std::string body, group, deduplication_id;
    std::vector<attribute> attributes;
    std::size_t bytes = 0;  // as the service counts them

private:
    void add_attribute(std::string_view name, const sdk::metadata_entry& value, broker::omissions& left_out);
};

// What the service reported for one entry of a batch.
struct entry_result {
    std::string id, code = {}, message = {};  // the code is empty for a success
    bool is_sender_fault = false;
};

}  // namespace mqb::aws
