#include "text_decoder.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

#include <mqb/base/utf8.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::formats {
namespace {

base::encoding_converter open_converter(const std::string& name) {
    std::optional<base::encoding_converter> converter = base::encoding_converter::open_decoder(name);
    if (converter) return *std::move(converter);
    throw sdk::bad_config("encoding: \"", name, "\" is not known; use a name that `iconv -l` lists, such as windows-1251 or shift_jis");
}

[[noreturn]] void refuse_encoding(const std::string& name, std::string_view property) {
    throw sdk::bad_config("encoding: ", name, " is not supported, because it has ", property, "; convert the file with `iconv -f ", name,
                          " -t utf-8`");
}

// A character of four bytes in UTF-8 is a surrogate pair.
std::size_t count_utf16_units(std::string_view text) noexcept {
    std::size_t count = 0;
    for (const char byte : text) {
        const bool is_pair = (static_cast<unsigned char>(byte) & 0xf8) == 0xf0;
        count += (base::is_utf8_continuation(byte) ? 0U : 1U) + (is_pair ? 1U : 0U);
    }
    return count;
}

}  // namespace

text_decoder::text_decoder(const text_encoding& encoding) : converter_(open_converter(encoding.name)), unit_size_(encoding.unit_size()) {
    if (unit_size_ == 1) probe_single_bytes(encoding.name);
}

void text_decoder::probe_single_bytes(const std::string& name) {
    constexpr std::size_t ebcdic_new_line = 0x15;
    constexpr char escape = 0x1b;
    bool has_shifts = false;
    is_single_byte_ = true;
    for (std::size_t code = 0; code < single_bytes_.size(); ++code) {
        const auto byte = static_cast<char>(code);
        std::string_view input(&byte, 1);
        std::string text;
        const base::conversion_status status = convert(input, text);
        if (status == base::conversion_status::incomplete) {
            is_single_byte_ = false;
            has_shifts = has_shifts || byte == escape || byte == '+';  // as in ISO 2022 and UTF-7
        }
        if (status != base::conversion_status::complete) continue;
        has_shifts = has_shifts || base::count_characters(text) != 1;
        // Text files from z/OS end their lines with this byte.
        if (code == ebcdic_new_line && text == "\u0085") text = "\n";
        character& entry = single_bytes_[code];
        entry.size = static_cast<std::uint8_t>(text.copy(entry.bytes.data(), entry.bytes.size()));
    }
    if (bytes_of('\n').empty()) refuse_encoding(name, "no one-byte line feed");
    if (has_shifts) refuse_encoding(name, "shift states");
}

base::conversion_status text_decoder::convert(std::string_view& bytes, std::string& text) {
    const base::conversion_status status = converter_.append(bytes, text);
    converter_.finish(text);
    return status;
}

std::size_t text_decoder::append(std::string_view bytes, std::string& text, bool is_last) {
    if (is_single_byte_) {
        append_single_bytes(bytes, text);
        return bytes.size();
    }
    for (std::size_t offset = 0;;) {
        const std::size_t text_size = text.size();
        std::string_view rest = bytes.substr(offset);
        const base::conversion_status status = convert(rest, text);
        const bool is_invalid = status == base::conversion_status::invalid || (status == base::conversion_status::incomplete && is_last);
        if (!is_invalid) return bytes.size() - rest.size();
        // `rest` is not used, because glibc's CP949 passes over one invalid code before it reports it.
        offset += source_size(std::string_view(text).substr(text_size), bytes.substr(offset));
        offset = std::min(offset + unit_size_, bytes.size());
        text += invalid_byte;
    }
}

void text_decoder::append_single_bytes(std::string_view bytes, std::string& text) const {
    const std::size_t size = text.size();
    text.resize_and_overwrite(size + bytes.size() * sizeof(character::bytes), [&](char* data, std::size_t) {
        char* end = data + size;
        for (const char byte : bytes) {
            const character entry = single_bytes_[static_cast<unsigned char>(byte)];
            std::memcpy(end, entry.bytes.data(), entry.bytes.size());
            end += entry.size;
        }
        return static_cast<std::size_t>(end - data);
    });
}

std::size_t text_decoder::source_size(std::string_view text, std::string_view bytes) {
    // An incomplete last unit has fewer bytes than it is counted for.
    if (unit_size_ == 2) return std::min(2 * count_utf16_units(text), bytes.size());
    if (unit_size_ == 4 || is_single_byte_) return std::min(unit_size_ * base::count_characters(text), bytes.size());
    for (std::size_t size = 0;;) {
        const std::size_t invalid = text.find(invalid_byte);
        size += multibyte_size(base::count_characters(text.substr(0, invalid)), bytes.substr(size));
        if (invalid == std::string_view::npos) return size;
        size = std::min(size + 1, bytes.size());
        text.remove_prefix(invalid + 1);
    }
}

// Converts these valid characters again, in blocks that cannot yield too many. Each byte yields at most one character, except that the
// first can complete a code for a letter with its accent, which yields two.
std::size_t text_decoder::multibyte_size(std::size_t characters, std::string_view bytes) {
    constexpr std::size_t max_block = 64 << 10;
    std::size_t size = 0, supplied = 0;
    while (characters > 0 && supplied < bytes.size()) {
        supplied = std::min(supplied + std::clamp(characters - 1, 1UZ, max_block), bytes.size());
        std::string_view rest = bytes.substr(size, supplied - size);
        scratch_.clear();
        convert(rest, scratch_);
        size = supplied - rest.size();
        characters -= std::min(characters, base::count_characters(scratch_));
    }
    return size;
}

std::string text_decoder::bytes_of(char letter) const {
    std::string bytes;
    for (std::size_t code = 0; code < single_bytes_.size(); ++code) {
        const character& entry = single_bytes_[code];
        if (entry.size == 1 && entry.bytes[0] == letter) bytes += static_cast<char>(code);
    }
    return bytes;
}

}  // namespace mqb::formats
