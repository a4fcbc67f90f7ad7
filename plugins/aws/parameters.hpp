// The values that SQS and SNS accept for attribute types and for the parameters of a message.
#pragma once

#include <optional>
#include <string_view>

namespace mqb::aws {

// With an attribute's name, the key of the private metadata entry in which an input keeps a type other than String.
inline constexpr std::string_view attribute_type_prefix = "aws.type.";

inline constexpr std::string_view delay_rule = "is not a whole number of seconds from 0 to 900";
inline constexpr std::string_view fifo_delay_error =
    "a FIFO queue cannot delay single messages; set the queue's attribute DelaySeconds instead";

// The characters that XML 1.0 allows.
bool is_allowed_text(std::string_view text) noexcept;
// String, Number or Binary, optionally with a label such as `.Array`.
bool is_attribute_type(std::string_view type) noexcept;
// The service checks the precision and the range of a number.
bool fits_attribute_type(std::string_view type, std::string_view value) noexcept;
std::optional<int> parse_delay(std::string_view seconds) noexcept;

}  // namespace mqb::aws
