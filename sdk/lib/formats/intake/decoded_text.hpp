// The unread part of a file or a stream as text, with the offsets and the original bytes that it comes from.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "block.hpp"
#include "formats/text_encoding.hpp"

namespace mqb::formats {

class text_decoder;

// Until an encoding needs conversion, the text is the supplied bytes themselves. In converted text, each invalid code unit is a byte
// that is not valid UTF-8. An offset counts supplied bytes, and an index counts bytes of unread(). Threads: one at a time.
class decoded_text {
public:
    explicit decoded_text(std::size_t buffer_size = block::usual) noexcept;
    decoded_text(decoded_text&&) noexcept;
    decoded_text& operator=(decoded_text&&) noexcept;
    ~decoded_text();

    // Begins another file, whose first byte has this offset.
    void start(std::uint64_t offset);
    // Discards what is unread, but keeps the encoding. The next byte has this offset.
    void go_to(std::uint64_t offset) noexcept;

    // Once for a file. It drops the mark, and applies to the unread bytes too. Throws sdk::bad_config for an unknown encoding.
    void set_encoding(text_encoding encoding, std::size_t mark_size);
    // For a stream that has no other source of its encoding. Returns false while the next bytes could complete a byte order mark.
    bool read_mark(bool is_complete);
    bool knows_encoding() const noexcept { return knows_encoding_; }
    const text_encoding& encoding() const noexcept { return encoding_; }

    // Each of these ends every view of the text.
    std::span<char> room() { return (decoder_ ? source_ : text_).room(); }
    void filled(std::size_t size);
    void append(std::string_view bytes);
    // No bytes follow, so an incomplete last character is invalid.
    void finish();
    void trim();

    // It has chunk_padding readable bytes behind it.
    std::string_view unread() const noexcept { return text_.unread(); }
    void drop(std::size_t size);
    // Only converted text can tell.
    bool ends_inside_character() const noexcept { return converted_size_ < source_.unread().size(); }

    std::uint64_t offset() const noexcept { return end_offset_ - unread_bytes().size(); }
    std::uint64_t end_offset() const noexcept { return end_offset_; }
    // Calls in ascending order take linear time together.
    std::uint64_t offset_of(std::size_t index) { return offset() + source_index(index); }
    std::string_view unread_bytes() const noexcept { return (decoder_ ? source_ : text_).unread(); }
    std::string_view original_bytes(std::size_t index, std::size_t size);
    bool is_converted() const noexcept { return decoder_ != nullptr; }

private:
    struct mapped_index {
        std::size_t text = 0, source = 0;
    };

    void convert(bool is_last);
    std::size_t source_index(std::size_t index);

    block text_;
    text_encoding encoding_;
    std::uint64_t end_offset_ = 0;
    bool knows_encoding_ = false;

    std::unique_ptr<text_decoder> decoder_;  // null: the following members are empty
    block source_;                           // of text_, followed by an incomplete character
    std::size_t converted_size_ = 0;         // of source_
    mapped_index last_mapped_;
    std::string scratch_;
};

}  // namespace mqb::formats
