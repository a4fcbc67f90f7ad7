// The project's one wrapper of iconv. It is strict: it stops at input that it cannot convert, and never skips or replaces it.
#pragma once

#include <mqb/base/text.hpp>

#include <iconv.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace mqb::base {

// In lower case and without separators, so that "UTF-8" equals "utf8".
inline std::string comparable_encoding_name(std::string_view name) {
    std::string result;
    for (const char letter : name)
        if (letter != '-' && letter != '_' && letter != ' ') result += to_lower(letter);
    return result;
}

// Why a conversion stopped.
enum class conversion_status : std::uint8_t {
    complete,     // the input is empty
    incomplete,   // the input is the start of a character; a stream passes it again with the following bytes
    invalid,      // the input starts with an invalid code, or with a character that the target encoding lacks
    output_full,  // the next character does not fit
};

// Each conversion removes what it has converted from the front of `input`, so the rest gives the offset of an invalid byte.
// A byte order mark is a character like any other, unless the encoding's name leaves the order open, as "UTF-16" does.
// When it encodes, glibc writes a similar character for a few that the target lacks. A caller that must know reads the result back.
// Threads: one.
class encoding_converter {
public:
    // iconv takes a name without letters for the locale's encoding, and a slash for the start of options that drop characters.
    static bool is_plain_name(std::string_view name) noexcept {
        return !name.empty() && is_alphanumeric(name.front()) && !name.contains('/') && !name.contains('\0');
    }

    // Takes the names that `iconv -l` lists. Nothing if one of them is unknown.
    static std::optional<encoding_converter> open(std::string_view from, std::string_view to) {
        if (!is_plain_name(from) || !is_plain_name(to)) return std::nullopt;
        iconv_t handle = ::iconv_open(std::string(to).c_str(), std::string(from).c_str());
        if (reinterpret_cast<std::intptr_t>(handle) == -1) return std::nullopt;
        return encoding_converter(handle);
    }

    // Converts to UTF-8 from the encoding of a file, as a user names it: also "latin-1". Nothing if it is unknown.
    static std::optional<encoding_converter> open_decoder(std::string_view name) {
        const std::string comparable = comparable_encoding_name(name);
        // glibc's own Shift JIS lacks the characters that Windows added, and reads a backslash as a yen sign.
        if (comparable == "shiftjis" || comparable == "sjis") return open("CP932", "UTF-8");
        if (comparable == "utf16") return open("UTF-16LE", "UTF-8");
        if (comparable == "utf32") return open("UTF-32LE", "UTF-8");
        if (auto converter = open(name, "UTF-8")) return converter;
        return open(comparable, "UTF-8");
    }

    // Writes to the front of `room`, and removes the written part from it.
    conversion_status convert(std::string_view& input, std::span<char>& room) noexcept {
        if (input.empty()) return conversion_status::complete;
        char* source = const_cast<char*>(input.data());
        std::size_t remaining = input.size();
        const conversion_status status = run(&source, &remaining, room);
        input.remove_prefix(input.size() - remaining);
        return status;
    }

    // Appends to `output`, so it never returns output_full.
    conversion_status append(std::string_view& input, std::string& output) {
        conversion_status status = conversion_status::output_full;
        while (status == conversion_status::output_full) status = append_piece(input, output);
        return status;
    }

    // The same for at most max_piece bytes. It returns output_full while more input remains.
    conversion_status append_piece(std::string_view& input, std::string& output) {
        const std::size_t size = std::min(input.size(), max_piece);
        const bool is_last = size == input.size();
        std::string_view rest = input.substr(0, size);
        conversion_status status = conversion_status::complete;
        extend(output, (4 * size) + max_held_size, [&](std::span<char>& unused) { status = convert(rest, unused); });
        input.remove_prefix(size - rest.size());
        return is_last || status == conversion_status::invalid ? status : conversion_status::output_full;
    }

    // Ends a text, and writes what iconv holds back: a letter that an accent could follow, or the shift back to single bytes.
    void finish(std::span<char>& room) noexcept { run(nullptr, nullptr, room); }
    void finish(std::string& output) {
        extend(output, max_held_size, [this](std::span<char>& unused) { finish(unused); });
    }

    // Starts a new text, and discards what iconv holds back.
    void reset() noexcept { ::iconv(handle_.get(), nullptr, nullptr, nullptr, nullptr); }

    // Enough room for finish(), and for any one character.
    static constexpr std::size_t max_held_size = 32;

private:
    // glibc's JIS X 0213 repeats an accent forever if a buffer ends between a letter and that accent. A piece is so small that it fills
    // neither glibc's internal buffer of 8,160 characters nor ours.
    static constexpr std::size_t max_piece = 4096;

    struct closer {
        void operator()(iconv_t handle) const noexcept { ::iconv_close(handle); }
    };

    explicit encoding_converter(iconv_t handle) noexcept : handle_(handle) {}

    template <class Writer>
    static void extend(std::string& output, std::size_t room, Writer write) {
        const std::size_t size = output.size();
        output.resize_and_overwrite(size + room, [&](char* data, std::size_t) {
            std::span<char> unused(data + size, room);
            write(unused);
            return size + room - unused.size();
        });
    }

    conversion_status run(char** source, std::size_t* remaining, std::span<char>& room) noexcept {
        char* target = room.data();
        std::size_t unused = room.size();
        const bool has_stopped = ::iconv(handle_.get(), source, remaining, &target, &unused) == SIZE_MAX;
        room = room.last(unused);
        if (!has_stopped) return conversion_status::complete;
        if (errno == E2BIG) return conversion_status::output_full;
        return errno == EINVAL ? conversion_status::incomplete : conversion_status::invalid;
    }

    std::unique_ptr<void, closer> handle_;
};

}  // namespace mqb::base
