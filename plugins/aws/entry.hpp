// A message in the form that both SQS and SNS accept.
#pragma once

#include "config.hpp"
#include "parameters.hpp"

namespace mqb::aws {

inline constexpr std::string_view binary_marker = "aws_binary_encoded";
inline constexpr broker::dialect aws_dialect{"aws.", {}};

bool is_attribute_name(std::string_view name);

struct entry {
    struct attribute {
        std::string name, value;  // a binary value is base64
        std::string type = "String";

        bool is_binary() const noexcept { return type.starts_with("Binary"); }
    };

    // Throws rejected.
    entry(std::uint64_t number, sdk::message_view message, const config& with, bool is_fifo, sdk::host_ref host,
          broker::omissions& left_out);

    std::uint64_t ticket;
    std::string body, group, deduplication_id;
    std::string subject, structure, trace_header;  // not sent if empty
    std::optional<int> delay_seconds;
    std::vector<attribute> attributes;
    std::size_t bytes = 0;  // as the service counts them

private:
    void set_parameters(sdk::message_view message, const config& settings, bool is_fifo, sdk::host_ref host);
    void add_attribute(std::string_view name, const sdk::metadata_entry& value, sdk::message_view message, const config& settings,
                       broker::omissions& left_out);
};

// What the service reported for one entry of a batch.
struct entry_result {
    std::string id, code = {}, message = {};  // the code is empty for a success
    bool is_sender_fault = false;
};

}  // namespace mqb::aws
