// payload_path: a place in a JSON payload, to be read or written.
//
//   path := "$" | ["$."] name ("." name)*        where it is read, a number or name[number] names an element of a list too
#pragma once

#include "core/expressions/json_document.hpp"
#include "core/message.hpp"

#include <optional>
#include <string>
#include <vector>

namespace mqb::core {

class payload_path {
public:
    [[nodiscard]] static std::optional<payload_path> read(std::string_view text);

    [[nodiscard]] const std::string& text() const noexcept { return text_; }
    [[nodiscard]] bool is_whole() const noexcept { return names_.empty(); }
    // One of them is the other, or leads to it.
    [[nodiscard]] bool meets(const payload_path& other) const noexcept;
    // Null where there is none.
    [[nodiscard]] expressions::value in(const expressions::json_document& document) const;

    // Where a value is put into one text: instead of the bytes `from` … `to`.
    struct gap {
        std::size_t from = 0, to = 0;
        std::size_t known = 0;                     // of the names: so many are in the text
        bool is_member = false, is_first = false;  // it is a new member of an object; its only one
    };
    // `document` has read `text`. None: something on the way is neither an object nor null.
    [[nodiscard]] std::optional<gap> gap_in(const expressions::json_document& document, std::string_view text) const;
    [[nodiscard]] std::string why_no_gap() const { return "the payload or a parent of \"" + text_ + "\" is not a JSON object"; }
    // The text with `json` in it; all else stays byte for byte.
    void fill(const gap& where, std::string_view text, std::string_view json, std::string& out) const;

private:
    std::string text_;
    std::vector<std::string> names_;
};

// A payload as a value inside another one: JSON as it is, other text as a string, other bytes as {"payload_base64": …}.
[[nodiscard]] std::string as_json(const buffer& payload, expressions::json_document& reader);

// Reads the payload. Empty, or why that has failed.
[[nodiscard]] std::string why_unreadable(std::string_view payload, expressions::json_document& reader);

}  // namespace mqb::core
