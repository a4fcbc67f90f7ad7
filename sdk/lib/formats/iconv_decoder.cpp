#include "iconv_decoder.hpp"

#include <algorithm>
#include <cerrno>
#include <numeric>
#include <utility>

#include <iconv.h>

#include <mqb/base/text.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::formats {

std::string comparable_encoding_name(std::string_view name) {
    std::string result;
    for (const char letter : name) {
        if (letter == '-' || letter == '_' || letter == ' ') continue;
        result += base::to_lower(letter);
    }
    return result;
}

void iconv_decoder::closer::operator()(void* handle) const noexcept { ::iconv_close(handle); }

iconv_decoder::iconv_decoder(const std::string& name) {
    open(name);
    for (std::size_t byte = 0; byte < single_bytes_.size(); ++byte) single_bytes_[byte] = convert(std::string(1, static_cast<char>(byte)));
    // Text files from z/OS end their lines with EBCDIC's NL.
    if (single_bytes_[0x15].text == "\u0085") single_bytes_[0x15].text = "\n";

    const auto is_shift = [](const character& code) { return code.state == character::valid && code.text.empty(); };
    // ISO 2022 shifts with ESC, and UTF-7 with a plus sign.
    const bool has_escapes = single_bytes_[0x1b].state == character::incomplete || single_bytes_['+'].state == character::incomplete;
    const bool has_shifts = std::ranges::any_of(single_bytes_, is_shift) || has_escapes;
    if (has_shifts || bytes_of('\n').empty())
        throw sdk::bad_config("encoding: ", name, " is not supported, because it has ",
                              bytes_of('\n').empty() ? "no one-byte line feed" : "shift states", "; convert the file with `iconv -f ", name,
                              " -t utf-8`");
}

void iconv_decoder::open(const std::string& name) {
    const std::string comparable = comparable_encoding_name(name);
    // glibc's own Shift JIS lacks the characters that Windows added, and reads a backslash as a yen sign.
    const bool is_shift_jis = comparable == "shiftjis" || comparable == "sjis";
    // iconv takes an empty name for the locale's encoding, and a slash for the start of options.
    const bool is_plain_name = !comparable.empty() && name.find('/') == std::string::npos;
    if (is_plain_name) {
        for (const char* spelling : {is_shift_jis ? "CP932" : name.c_str(), comparable.c_str()}) {
            iconv_t handle = ::iconv_open("UTF-8", spelling);
            if (reinterpret_cast<std::intptr_t>(handle) == -1) continue;
            handle_.reset(handle);
            return;
        }
    }
    throw sdk::bad_config("encoding: \"", name, "\" is not known; use a name that `iconv -l` lists, such as windows-1251 or shift_jis");
}

iconv_decoder::character iconv_decoder::convert(std::string_view code) {
    std::array<char, 64> buffer{};
    char* source = const_cast<char*>(code.data());
    std::size_t remaining = code.size();
    char* target = buffer.data();
    std::size_t room = buffer.size();
    const int error = ::iconv(handle_.get(), &source, &remaining, &target, &room) == SIZE_MAX ? errno : 0;
    ::iconv(handle_.get(), nullptr, nullptr, &target, &room);  // a letter that an accent could follow is held back
    if (error != 0) return {error == EINVAL ? character::incomplete : character::invalid, {}};
    return {character::valid, std::string(buffer.data(), target)};
}

std::size_t iconv_decoder::append(std::string_view bytes, std::string& text) {
    constexpr std::uint8_t max_width = 4;
    character multibyte;
    std::size_t offset = 0;
    while (offset < bytes.size()) {
        const character* next = &single_bytes_[static_cast<unsigned char>(bytes[offset])];
        std::uint8_t width = 1;
        while (next->state == character::incomplete && width < max_width) {
            ++width;
            if (offset + width > bytes.size()) return offset;
            multibyte = convert(bytes.substr(offset, width));
            next = &multibyte;
        }
        std::string_view decoded = next->text;
        if (decoded.empty()) {
            has_invalid_ = true;
            decoded = "\ufffd";
            width = 1;
        }
        offset += width;
        for (const char byte : decoded) {
            text.push_back(byte);
            widths_.push_back(width);
            width = 0;
        }
    }
    return offset;
}

bool iconv_decoder::take_first_invalid() noexcept {
    if (!has_invalid_) return false;
    return !std::exchange(has_reported_invalid_, true);
}

std::size_t iconv_decoder::source_size(std::size_t offset, std::size_t size) const noexcept {
    const std::uint8_t* const first = widths_.data() + dropped_ + offset;
    return std::accumulate(first, first + size, std::size_t{0});
}

void iconv_decoder::drop(std::size_t size) {
    dropped_ += size;
    if (dropped_ < widths_.size() / 2) return;
    widths_.erase(widths_.begin(), widths_.begin() + static_cast<std::ptrdiff_t>(dropped_));
    dropped_ = 0;
}

std::string iconv_decoder::bytes_of(char letter) const {
    std::string bytes;
    for (std::size_t byte = 0; byte < single_bytes_.size(); ++byte) {
        if (single_bytes_[byte].text == std::string_view(&letter, 1)) bytes += static_cast<char>(byte);
    }
    return bytes;
}

}  // namespace mqb::formats
