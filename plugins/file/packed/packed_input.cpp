#include "packed_input.hpp"

#include <algorithm>

#include "formats/naming/checksum.hpp"

namespace mqb::file {

packed_input::packed_input(input_file& file, const config& settings, codec::compression compression)
    : file_(file), blocks_(settings.encryption ? std::make_unique<sealed_blocks>(static_cast<byte_source&>(*this), settings) : nullptr),
      stream_(blocks_ ? *blocks_ : static_cast<byte_source&>(*this), compression, no_envelope_, blocks_ ? " of the decrypted blocks" : "") {
}

std::optional<std::size_t> packed_input::read(std::span<char> buffer) {
    if (is_abandoned_) return 0;
    std::optional<std::size_t> count;
    try {
        count = stream_.read_available(buffer);
    } catch (const undecodable& error) {
        if (blocks_ && blocks_->has_waited()) start_again(error.what());
        throw;
    }
    if (!count && has_passed_garbage_)
        throw undecodable("it has data after bytes that belong to no compressed member; that data cannot be read");
    position_ += count.value_or(0);
    if (count != 0) return count;
    has_passed_garbage_ = has_garbage();
    wait_inside_member();
    return 0;
}

std::string packed_input::first_text(std::size_t max_bytes) {
    std::string text(max_bytes, '\0');
    while (position_ < max_bytes)
        if (read(std::span(text).subspan(position_)) == 0) break;
    text.resize(position_);
    return text;
}

std::size_t packed_input::read_at(std::uint64_t /*offset*/, std::span<char> buffer) {
    const std::size_t count = file_.read(buffer);
    if (count == 0 || wait_end_ == 0) return count;
    if (member_checksum() != wait_checksum_)
        start_again(sdk::join("it was truncated at byte ", wait_begin_, " and written again while it was read"));
    wait_end_ = 0;
    return count;
}

void packed_input::wait_inside_member() {
    if (blocks_ || stream_.members()->is_between_members() || !file_.has_end() || wait_end_ == file_.position()) return;
    wait_begin_ = stream_.members()->begin();
    wait_end_ = file_.position();
    wait_checksum_ = member_checksum();
}

// Of the first and the last bytes, because compressed data that differs does so to its end.
std::uint64_t packed_input::member_checksum() const {
    const std::size_t length = std::min<std::uint64_t>(wait_end_ - wait_begin_, 64 << 10);
    return checksum(bytes_at(file_.descriptor(), wait_begin_, length) + bytes_at(file_.descriptor(), wait_end_ - length, length));
}

void packed_input::start_again(std::string_view reason) {
    is_abandoned_ = true;
    file_.give_up();
    throw sdk::disconnected(with_subject(subject_of(file_.path()), reason), "; it is read again from its beginning");
}

void packed_input::end() const {
    if (blocks_) blocks_->check_end();
    stream_.check_end();
}

std::string packed_input::take_garbage_report() {
    if (!has_garbage() || std::exchange(has_reported_garbage_, true)) return {};
    return sdk::join("bytes after the last ", codec::name_of(stream_.members()->kind()), " member, from byte ", stream_.members()->begin(),
                     " on, belong to no member and are skipped");
}

}  // namespace mqb::file
