// field: the fixed and the variable texts of the MQI. Threads: all [any].
#pragma once

#include <mqb/ibmmq/calls.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <string>
#include <string_view>

namespace mqb::ibmmq {

static_assert(std::endian::native == std::endian::little, "MQENC_NATIVE is declared for little-endian machines");

inline constexpr MQLONG ccsid_utf8 = 1208, largest_message = 100 << 20;

// A NUL ends it early; blanks fill it.
template <std::size_t Size>
std::string_view text_in(const char (&field)[Size]) noexcept {
    const std::string_view text(field, ::strnlen(field, Size));
    return text.substr(0, text.find_last_not_of(' ') + 1);
}

template <std::size_t Size>
std::string_view bytes_in(const unsigned char (&field)[Size]) noexcept {
    return {reinterpret_cast<const char*>(field), Size};
}

// Texts are filled with blanks, bytes with NUL. False: it is too long, and the field is as it was.
template <class Unit, std::size_t Size>
bool fill(Unit (&field)[Size], std::string_view with) noexcept {
    if (with.size() > Size) return false;
    std::memset(field, std::is_same_v<Unit, char> ? ' ' : 0, Size);
    with.copy(reinterpret_cast<char*>(field), Size);
    return true;
}

inline bool is_none(const unsigned char (&id)[24]) noexcept { return bytes_in(id).find_first_not_of('\0') == std::string_view::npos; }

// Borrows.
inline MQCHARV variable(std::string_view text) noexcept {
    return {text.empty() ? nullptr : const_cast<char*>(text.data()), 0, 0, static_cast<MQLONG>(text.size()), ccsid_utf8};
}

inline bool is_object_name(std::string_view name) noexcept {
    constexpr std::string_view legal = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._/%";
    return !name.empty() && name.size() <= 48 && name.find_first_not_of(legal) == name.npos;
}

}  // namespace mqb::ibmmq
