// Resolves the escapes of a JSON string that the scanner has accepted.
#pragma once

#include <mqb/base/chunk16.hpp>
#include <mqb/base/utf8.hpp>

namespace mqb::base {

namespace detail {

inline unsigned code_unit_at(const char* four) noexcept {
    unsigned value = 0;
    for (int i = 0; i < 4; ++i) {
        const char c = four[i];
        value = value * 16 + static_cast<unsigned>(c <= '9' ? c - '0' : (c | 0x20) - 'a' + 10);
    }
    return value;
}

}  // namespace detail

// `inside` is what stands between the quotes, and has no unpaired surrogate. `to` has room for as many bytes. Returns the end of the output.
inline char* put_unescaped(char* to, std::string_view inside) noexcept {
    const char* from = inside.data();
    const char* const end = from + inside.size();
    while (from < end) {
        // What is written is never longer than what was read, so that a whole chunk of input has room in the output.
        if (end - from >= 16) {
            const chunk16 bytes = chunk16::load(from);
            bytes.store(to);
            const chunk_set found = bytes.equal(chunk16::filled('\\')).high();
            const std::ptrdiff_t plain = found != 0 ? first_of(found) : 16;
            from += plain;
            to += plain;
            if (found == 0) continue;
        }
        if (*from != '\\') {
            *to++ = *from++;
            continue;
        }
        const char meant = from[1];
        from += 2;
        switch (meant) {
            case 'n': *to++ = '\n'; break;
            case 'r': *to++ = '\r'; break;
            case 't': *to++ = '\t'; break;
            case 'b': *to++ = '\b'; break;
            case 'f': *to++ = '\f'; break;
            case 'u': {
                char32_t code = detail::code_unit_at(from);
                from += 4;
                if (is_surrogate(code)) {  // a valid text has the other half right behind
                    code = join_surrogates(code, detail::code_unit_at(from + 2));
                    from += 6;
                }
                to = put_code_point(to, code);
                break;
            }
            default: *to++ = meant; break;
        }
    }
    return to;
}

}  // namespace mqb::base
