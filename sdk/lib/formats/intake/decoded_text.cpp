#include "decoded_text.hpp"

#include <utility>

#include <mqb/base/byte_order_mark.hpp>

#include "formats/text_decoder.hpp"

namespace mqb::formats {

decoded_text::decoded_text(std::size_t buffer_size) noexcept : text_(buffer_size), source_(buffer_size / 2) {}
decoded_text::decoded_text(decoded_text&&) noexcept = default;
decoded_text& decoded_text::operator=(decoded_text&&) noexcept = default;
decoded_text::~decoded_text() = default;

void decoded_text::start(std::uint64_t offset) {
    go_to(offset);
    encoding_ = {};
    knows_encoding_ = false;
    decoder_.reset();
}

void decoded_text::go_to(std::uint64_t offset) noexcept {
    text_.clear();
    source_.clear();
    end_offset_ = offset;
    converted_size_ = 0;
    last_mapped_ = {};
}

void decoded_text::set_encoding(text_encoding encoding, std::size_t mark_size) {
    if (encoding.needs_conversion()) decoder_ = std::make_unique<text_decoder>(encoding);
    encoding_ = std::move(encoding);
    knows_encoding_ = true;
    text_.drop(mark_size);
    if (!decoder_) return;
    source_.append(text_.unread());
    text_.clear();
    convert(false);
}

bool decoded_text::read_mark(bool is_complete) {
    if (knows_encoding_) return true;
    if (!is_complete && base::may_become_byte_order_mark(unread())) return false;
    if (const std::optional<base::byte_order_mark> mark = base::find_byte_order_mark(unread()))
        set_encoding({std::string(mark->encoding), true}, mark->bytes.size());
    knows_encoding_ = true;
    return true;
}

void decoded_text::filled(std::size_t size) {
    end_offset_ += size;
    (decoder_ ? source_ : text_).filled(size);
    if (decoder_) convert(false);
}

void decoded_text::append(std::string_view bytes) {
    end_offset_ += bytes.size();
    (decoder_ ? source_ : text_).append(bytes);
    if (decoder_) convert(false);
}

void decoded_text::finish() {
    if (ends_inside_character()) convert(true);
}

void decoded_text::convert(bool is_last) {
    scratch_.clear();
    converted_size_ += decoder_->append(source_.unread().substr(converted_size_), scratch_, is_last);
    text_.append(scratch_);
}

void decoded_text::trim() {
    text_.trim();
    source_.trim();
    std::string().swap(scratch_);
}

void decoded_text::drop(std::size_t size) {
    if (decoder_) {
        const std::size_t source_size = source_index(size);
        source_.drop(source_size);
        converted_size_ -= source_size;
        last_mapped_ = {};
    }
    text_.drop(size);
}

std::string_view decoded_text::original_bytes(std::size_t index, std::size_t size) {
    const std::size_t begin = source_index(index);
    return unread_bytes().substr(begin, source_index(index + size) - begin);
}

std::size_t decoded_text::source_index(std::size_t index) {
    if (!decoder_) return index;
    if (index == unread().size()) return converted_size_;
    if (index < last_mapped_.text) last_mapped_ = {};
    const std::string_view text = unread().substr(last_mapped_.text, index - last_mapped_.text);
    const std::string_view bytes = source_.unread().substr(last_mapped_.source, converted_size_ - last_mapped_.source);
    last_mapped_ = {index, last_mapped_.source + decoder_->source_size(text, bytes)};
    return last_mapped_.source;
}

}  // namespace mqb::formats
