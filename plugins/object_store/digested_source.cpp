#include "digested_source.hpp"

#include <mqb/base/byte_order_mark.hpp>

namespace mqb::object_store {

namespace {

// A JSON array grows in front of its closing bracket.
std::string_view without_closing_bracket(std::string_view text) {
    constexpr std::string_view spaces = " \t\r\n";
    std::string_view elements = text.substr(0, text.find_last_not_of(spaces) + 1);
    if (!elements.ends_with(']')) return text;
    elements.remove_suffix(1);
    return elements.substr(0, elements.find_last_not_of(spaces) + 1);
}

}  // namespace

std::optional<bool> digested_source::begins_with(const object_mark& earlier) {
    if (earlier.digested_bytes == 0 || earlier.digested_bytes > object_.size) return false;
    if (object_.is_append_only()) return digest_of_ends(earlier.digested_bytes) == earlier.digest;
    if (!feed_.is_prefetched()) return false;
    const std::string_view chunk = feed_.chunk_at(next_chunk_);
    const std::uint64_t remaining = earlier.digested_bytes - next_chunk_;
    std::optional<bool> answer;
    if (remaining <= chunk.size()) answer = digest_of(chunk.substr(0, remaining), digest_) == earlier.digest;
    digest_chunk();
    return answer;
}

void digested_source::start_at(std::uint64_t offset) {
    start_ = offset;
    if (!object_.is_append_only() || object_.size == 0) return;
    digest_ = digest_of_ends(object_.size);
    digested_bytes_ = next_chunk_ = object_.size;
}

std::size_t digested_source::read_at(std::uint64_t offset, std::span<char> buffer) {
    offset += start_;
    const std::string_view bytes(buffer.data(), feed_.read_at(offset, buffer));
    if (bytes.empty()) return 0;
    if (offset >= next_chunk_ && !has_hole_) {
        has_hole_ = !feed_.is_prefetched() || offset - next_chunk_ >= object_feed::chunk_bytes;
        if (!has_hole_) digest_chunk();
    }
    if (offset == 0) {
        const bool has_wide_mark = base::find_byte_order_mark(bytes).value_or(base::utf8_mark) != base::utf8_mark;
        may_be_utf16_ = has_wide_mark || bytes.substr(0, 4).contains('\0');
    }
    if (offset + bytes.size() == object_.size) note_last_line(bytes);
    return bytes.size();
}

void digested_source::describe(object_mark& mark) const noexcept {
    mark.digested_bytes = has_hole_ ? 0 : digested_bytes_;
    mark.digest = digest_;
}

// A line without its delimiter is read again, because it may have grown.
void digested_source::advance_line(object_mark& mark) const noexcept {
    const bool is_ended = last_line_offset_ == object_.size;
    if (may_be_utf16_ || last_line_offset_ == 0) return;
    if (!is_ended && last_line_digest_ != mark.last_record) return;
    mark.line_offset = last_line_offset_;
    mark.records_before_line = is_ended ? mark.records : mark.records - 1;
    if (is_ended) mark.last_record = 0;
}

std::uint64_t digested_source::digest_of_ends(std::uint64_t length) {
    const std::size_t sample_bytes = std::min<std::uint64_t>(length, 16 << 10);
    const std::uint64_t head = digest_of(feed_.range(0, sample_bytes), digest_of(object_.append_origin));
    return length == sample_bytes ? head : digest_of(feed_.range(length - sample_bytes, sample_bytes), head);
}

void digested_source::digest_chunk() {
    std::string_view chunk = feed_.chunk_at(next_chunk_);
    next_chunk_ += chunk.size();
    if (next_chunk_ == object_.size && config_.format == formats::record_format::json_array) chunk = without_closing_bracket(chunk);
    digest_ = digest_of(chunk, digest_);
    digested_bytes_ += chunk.size();
}

void digested_source::note_last_line(std::string_view tail) {
    const std::size_t delimiter = tail.rfind(config_.delimiter_byte());
    if (delimiter == std::string_view::npos) return;
    const std::string_view line = tail.substr(delimiter + 1);
    last_line_offset_ = object_.size - line.size();
    last_line_digest_ = digest_of(line);
}

}  // namespace mqb::object_store
