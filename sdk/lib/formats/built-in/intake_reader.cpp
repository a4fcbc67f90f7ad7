#include "intake_reader.hpp"

#include <mqb/sdk/batch_pool.hpp>

namespace mqb::formats {

intake_reader::intake_reader(sdk::host_ref host, const format& owner, recent_warnings& warnings, byte_source& source,
                             read_settings settings)
    : host_(host), settings_(std::move(settings)),
      unchecked_source_(owner.options().record_bytes && owner.stored_packing(settings_).is_plain() ? &source : nullptr),
      stream_(source, owner.stored_packing(settings_).compression, owner.options().encryption),
      decoder_(host, owner.options(), [host, &warnings](const std::string& text, bool is_warning) {
          if (!is_warning)
              host.debug(text);
          else if (warnings.is_new(text))
              host.warning(text);
      }) {
    decoder_.start(settings_.name, {.may_be_copied = source.may_be_copied()});
    if (!is_binary(owner.options().format)) decoder_.number_lines(settings_.line_key);
}

bool intake_reader::read(sdk::batch& batch, const batch_limits& limits, std::vector<std::uint64_t>* positions) {
    time_slice slice(host_);
    if (is_skipping()) skip(slice);
    if (is_skipping()) return false;
    // The source is complete, so the result must not depend on whether the route drains.
    return fill(batch, {limits.max_messages, limits.max_bytes}, slice, positions);
}

void intake_reader::skip(time_slice& slice) {
    constexpr std::uint64_t max_messages = 4096;
    sdk::batch_pool<> pool;
    while (is_skipping() && !slice.has_expired()) {
        const auto count = static_cast<std::uint32_t>(std::min(settings_.position - position_, max_messages));
        const bool has_ended = fill(*pool.open(), {count, block::usual}, slice, nullptr);
        if (has_ended && is_skipping())
            throw undecodable(sdk::join("it has ", position_, " records, but ", settings_.position, " were read from it before"));
    }
}

bool intake_reader::fill(sdk::batch& batch, const batch_limits& limits, time_slice& slice, std::vector<std::uint64_t>* positions) {
    ends_.clear();
    decoder_.begin_batch(settings_.lane, settings_.line_key.empty() ? nullptr : &ends_, is_skipping());
    decoder_.track_skipped_rows(&skipped_rows_, is_skipping());
    for (;;) {
        const std::uint32_t size_before = batch.size();
        const bool adds_malformed = decoder_.has_malformed();
        const bool has_room =
            adds_malformed ? decoder_.add_malformed(batch, limits) : decoder_.take(batch, limits, {is_at_end_, is_at_end_});
        add_positions(size_before, batch.size(), positions);
        if (!has_room) return false;
        if (adds_malformed || decoder_.has_malformed()) continue;
        if (is_at_end_) return true;
        if (!slice.allows_read()) return false;
        read_bytes();
    }
}

// For the messages with these indexes in the batch.
void intake_reader::add_positions(std::uint32_t first, std::uint32_t end, std::vector<std::uint64_t>* positions) {
    const std::uint64_t before = position_;
    position_ += end - first + skipped_rows_.size();
    std::size_t skipped = 0;
    for (std::uint32_t index = first; positions != nullptr && index < end; ++index) {
        while (skipped < skipped_rows_.size() && skipped_rows_[skipped] <= index) ++skipped;
        positions->push_back(before + (index - first) + skipped + 1);
    }
    skipped_rows_.clear();
}

void intake_reader::read_bytes() {
    const std::span<char> room = decoder_.room();
    const std::optional<std::size_t> size = stream_.read(room);
    if (!size) return;
    decoder_.filled(*size);
    is_at_end_ = *size == 0;
    byte_source* const plain = std::exchange(unchecked_source_, nullptr);
    if (const auto total = plain != nullptr ? plain->size() : std::nullopt) decoder_.check_size(*total, true);
}

}  // namespace mqb::formats
