// The properties of one connector, with a record of which ones the translators have accounted for.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "text.hpp"

namespace mqb::connect_import {

struct property {
    enum class use { unread, taken, ignored, undefined, refused };

    std::string value;
    /// `FILE` or `FILE:LINE`.
    std::string place;
    use state = use::unread;
    /// The full name in the file, where it differs from the key.
    std::string spelling = {};
};

/// Each property must be taken, ignored as tuning, or refused; one that is left unread goes to `settle_property`.
/// Nothing throws: after a refusal, a translator continues with the fallback, so that all refusals are printed together.
/// Values are trimmed, as Connect trims them.
class properties {
public:
    using table = std::map<std::string, property, std::less<>>;

    properties() = default;
    properties(std::string place, table entries);

    [[nodiscard]] bool has(std::string_view key) const;
    /// Reads a value without taking it.
    [[nodiscard]] std::string peek(std::string_view key, std::string_view fallback = {}) const;
    /// The full keys that start with the prefix.
    [[nodiscard]] std::vector<std::string> keys(std::string_view prefix = {}) const;

    std::optional<std::string> take(std::string_view key);
    std::string take(std::string_view key, std::string_view fallback);
    /// Refuses a missing or empty value.
    std::string require(std::string_view key);
    bool take_bool(std::string_view key, bool fallback);
    std::int64_t take_int(std::string_view key, std::int64_t fallback);
    std::vector<std::string> take_list(std::string_view key, std::string_view fallback = {});
    /// Returns the supported value that matches, ignoring case. Refuses any other, also if it is Connect's default, the fallback.
    std::string take_choice(std::string_view key, std::string_view fallback, names supported);
    /// Refuses the property if it is set to anything but this value, ignoring case.
    void take_only(std::string_view key, std::string_view value, std::string_view reason = {});

    /// Lists the unread keys that match as tuning, which does not change the data. A pattern may contain one `*`.
    void ignore(names patterns);
    /// Takes the unread keys that match without listing them.
    void accept(names patterns);
    /// The key need not be set. The reason must not quote a value that can hold a secret. Only a key's first refusal is kept.
    void refuse(std::string_view key, std::string_view reason);

    [[nodiscard]] const std::string& place() const { return place_; }
    table& entries() { return entries_; }
    [[nodiscard]] std::vector<std::string> unread(std::string_view prefix = {}) const;
    /// The properties in this state, as the file spells them.
    [[nodiscard]] std::vector<std::string> spellings(property::use state) const;
    [[nodiscard]] std::vector<std::string> refusals() const;

private:
    void mark_unread(names patterns, property::use state);

    std::string place_;
    table entries_;
    std::map<std::string, std::string, std::less<>> refusals_;
};

}  // namespace mqb::connect_import
