// Converts text in other encodings to UTF-8, and maps sizes of the result back to sizes in the file.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "iconv_decoder.hpp"

namespace mqb::formats {

// `utf16` is a configured value only: the byte order mark or the first character resolves it to one of the two byte orders.
enum class text_encoding { utf8, windows_1252, latin1, utf16, utf16le, utf16be, iconv };

// `iconv` for every name that is not built in.
text_encoding encoding_of(std::string_view name);

inline constexpr std::string_view invalid_bytes_warning = "bytes that are not valid in its encoding become U+FFFD. Check `encoding`";

// Appends Windows-1252 text as UTF-8.
void append_windows_1252(std::string_view text, std::string& to);

class text_decoder {
public:
    explicit text_decoder(text_encoding from = text_encoding::utf8) noexcept : from_(from) {}
    // Throws sdk::bad_config.
    explicit text_decoder(const std::string& iconv_name)
        : from_(text_encoding::iconv), iconv_(std::make_unique<iconv_decoder>(iconv_name)) {}

    bool converts() const noexcept { return from_ != text_encoding::utf8; }
    bool is_utf16() const noexcept { return from_ == text_encoding::utf16le || from_ == text_encoding::utf16be; }

    // Appends the next bytes of the file. An incomplete character is held back until the rest arrives.
    void append(std::string_view bytes, std::string& to);
    std::size_t held_back() const noexcept { return incomplete_.size(); }

    // The number of bytes in the file that produced this output, which starts `offset` bytes after what was dropped.
    std::size_t source_size(std::string_view decoded, std::size_t offset = 0) const noexcept;
    // Forgets the source sizes of the oldest output.
    void drop(std::size_t size) {
        if (iconv_) iconv_->drop(size);
    }
    bool take_first_invalid() noexcept { return iconv_ && iconv_->take_first_invalid(); }

private:
    void append_utf16(std::string_view bytes, std::string& to);

    text_encoding from_;
    std::string incomplete_;
    std::unique_ptr<iconv_decoder> iconv_;
};

}  // namespace mqb::formats
