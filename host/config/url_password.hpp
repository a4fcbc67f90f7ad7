// Keeps the password of a URL out of errors, also if an unescaped character has cut it in two.
#pragma once

#include <string>
#include <string_view>

namespace mqb::config {

// Whether the text at `position` may be part of a password: between USER: and a later @, or in the value of a password parameter.
[[nodiscard]] bool may_be_in_password(std::string_view url, std::size_t position) noexcept;

// Whether a `?` or `|` ends the URI's authority in the middle of a password, as in scheme://user:pass?word@host.
[[nodiscard]] bool has_cut_password(std::string_view uri) noexcept;

inline constexpr std::string_view cut_password_error =
    "the URI is not valid, and is not shown because of its password; in a password, write ? as %3F, | as %7C and @ as %40";

}  // namespace mqb::config
