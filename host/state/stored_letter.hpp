// A complete dead letter, and its two values on a state server: the head, which listings read, and the body.
// A waiting message has the same body, and a head of its own.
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

struct waiting_head {
    letter record = {};  // its id is not that of a dead letter; without attempts if it has only waited behind its key
    std::uint64_t taken = 0;
    bool has_key = false;
    std::uint64_t key = 0;
    std::uint64_t due_at = 0;  // ns since 1970; 0 if an operator has asked for an attempt
    bool is_behind = false;    // an earlier message of its key is stored
    std::string receipts = {};
    std::string resume = {};
    std::string masked_error = {};             // without what it quotes of the payload
    std::optional<std::string> order_by = {};  // from which `key` was computed; empty if the route had none; none if unknown

    [[nodiscard]] std::uint64_t next_attempt(std::uint64_t now) const noexcept { return due_at == 0 ? now : due_at; }
};

struct stored_waiting {
    waiting_head head = {};
    letter_body body = {};
    std::uint64_t version = 0;  // of the head's entry, when it was read
};

// An id as users see it: "w17". The prefix keeps it from naming a dead letter.
[[nodiscard]] std::string waiting_name(std::int64_t id);
[[nodiscard]] std::optional<std::int64_t> waiting_id(std::string_view name);

// A value is a format number followed by the fields. A number has 8 bytes, little-endian, and a string follows its size.
[[nodiscard]] std::string encode_letter(const letter_head& head);
[[nodiscard]] std::string encode_letter(const letter_body& body);
[[nodiscard]] std::string encode_letter(const waiting_head& head);
// False if the value is damaged or has another format.
[[nodiscard]] bool decode_letter(std::string_view value, letter_head& head);
[[nodiscard]] bool decode_letter(std::string_view value, letter_body& body);
[[nodiscard]] bool decode_letter(std::string_view value, waiting_head& head);

}  // namespace mqb::state
