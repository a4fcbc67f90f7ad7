// The tables of the functions for strings, numbers, encodings, hashes, ids and text formats.
#pragma once

#include "core/expressions/functions.hpp"

#include <vector>

namespace mqb::core::expressions::text_library {

[[nodiscard]] std::span<const function> string_functions() noexcept;
[[nodiscard]] std::span<const function> case_style_functions() noexcept;
[[nodiscard]] std::span<const function> pattern_functions() noexcept;
[[nodiscard]] std::span<const function> math_functions() noexcept;
[[nodiscard]] std::span<const function> number_format_functions() noexcept;
[[nodiscard]] std::span<const function> encoding_functions() noexcept;
[[nodiscard]] std::span<const function> html_functions() noexcept;
[[nodiscard]] std::span<const function> json_functions() noexcept;
[[nodiscard]] std::span<const function> hash_functions() noexcept;
[[nodiscard]] std::span<const function> id_functions() noexcept;
[[nodiscard]] std::span<const function> url_functions() noexcept;
[[nodiscard]] std::span<const function> record_functions() noexcept;
[[nodiscard]] std::span<const function> log_functions() noexcept;
[[nodiscard]] std::span<const function> address_functions() noexcept;

inline void append_functions(std::vector<function>& list) {
    for (const auto table : {string_functions(), case_style_functions(), pattern_functions(), math_functions(), number_format_functions(),
                             encoding_functions(), html_functions(), json_functions(), hash_functions(), id_functions(), url_functions(),
                             record_functions(), log_functions(), address_functions()})
        list.insert(list.end(), table.begin(), table.end());
}

}  // namespace mqb::core::expressions::text_library
