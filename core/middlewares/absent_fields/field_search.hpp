// Looks for a field in one message, and for the name that its author may have meant.
#pragma once

#include "core/expressions/json_document.hpp"
#include "core/message.hpp"
#include "core/middlewares/absent_fields/watched_fields.hpp"

#include <optional>

namespace mqb::core {

struct field_suggestion {
    enum class cause : std::uint8_t { spelling, letter_case, prefix };
    expressions::path path;
    cause difference = cause::spelling;
};

// A field whose value is null is present.
[[nodiscard]] bool has_field(const expressions::json_document& payload, const expressions::path& path);
// A quick test on unparsed JSON. False means that the field is absent.
[[nodiscard]] bool may_have_field(std::string_view payload, const expressions::path& path);

// For a field or key that is absent.
[[nodiscard]] std::optional<field_suggestion> suggest_field(const expressions::json_document& payload, const expressions::path& path);
[[nodiscard]] std::optional<field_suggestion> suggest_metadata_key(const buffer& metadata, const std::string& key);

}  // namespace mqb::core
