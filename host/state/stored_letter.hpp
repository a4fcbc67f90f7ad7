// A complete dead letter, and its two values on a state server: the head, which listings read, and the body.
#pragma once

#include "host/state/letter.hpp"

namespace mqb::state {

struct letter_head {
    letter record = {};
    std::uint64_t taken = 0;    // what it counts against max_bytes
    std::string identity = {};  // by which a repeat is recognised; may be empty
};

struct letter_body {
    letter_content content = {};
    bool is_edited = false;
    // From before the first edit:
    std::string original_source = {};
    std::uint64_t original_taken = 0;
    std::optional<std::string> original_payload = {};

    [[nodiscard]] const std::optional<std::string>& delivered_payload() const { return is_edited ? original_payload : content.payload; }
};

struct stored_letter {
    letter_head head = {};
    letter_body body = {};
    std::uint64_t version = 0;  // of the head's entry, when it was read
};

// A value is a format number followed by the fields. A number has 8 bytes, little-endian, and a string follows its size.
[[nodiscard]] std::string encode_letter(const letter_head& head);
[[nodiscard]] std::string encode_letter(const letter_body& body);
// False if the value is damaged or has another format.
[[nodiscard]] bool decode_letter(std::string_view value, letter_head& head);
[[nodiscard]] bool decode_letter(std::string_view value, letter_body& body);

}  // namespace mqb::state
