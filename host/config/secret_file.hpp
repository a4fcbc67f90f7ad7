// secret_file: the text of a file that holds one secret.
#pragma once

#include "core/result.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace mqb::config {

// The bytes of a regular file of at most `largest` bytes.
[[nodiscard]] core::result<std::string> read_small_file(const std::string& path, std::size_t largest);
// Without one line end at its end. At most `largest` bytes of UTF-8, of a regular file. The failure's text is for people.
[[nodiscard]] core::result<std::string> read_secret_file(const std::string& path, std::size_t largest);
// Appends the passwords of the URLs in `text`.
void collect_password(std::string_view text, std::vector<std::string>& into);
// The same for USER:PASSWORD@HOST without a scheme.
void collect_login(std::string_view address, std::vector<std::string>& into);

}  // namespace mqb::config
