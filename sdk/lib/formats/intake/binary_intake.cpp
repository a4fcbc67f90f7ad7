#include "binary_intake.hpp"

namespace mqb::formats {
namespace {

class binary_intake : public intake {
public:
    explicit binary_intake(const format_options& settings)
        : frame_(*settings.frame()), max_size_(settings.max_record_bytes), header_(frame_.header_size) {}

    bool resume(std::string_view) override {
        header_ = 0;
        return true;
    }
    bool has_lost_boundaries() const override { return has_invalid_prefix_; }
    std::string why_wrong() const override { return problem_; }

    // The last bytes are never taken, because they may be the footer.
    look take(std::string_view unread, bool at_end, sdk::batch& batch, const batch_limits& limits) override {
        if (unread.size() < header_ + frame_.footer_size) {
            if (!at_end || unread.empty()) return {};
            problem_ = "the data is shorter than `header_bytes` and `footer_bytes`";
            return {found::wrong_type, 0, unread.size(), unread.size()};
        }
        unread.remove_suffix(frame_.footer_size);
        return take_all(unread, std::exchange(header_, 0), batch, limits, [&](std::string_view rest) {
            const look record = next_record(rest, at_end);
            if (record.what != found::record) return record;
            if (!limits.admits(batch, record.size)) return full;
            batch.add(rest.substr(record.begin, record.size)).lane(lane_);
            return record;
        });
    }

private:
    look next_record(std::string_view bytes, bool at_end) {
        const std::size_t prefix = frame_.prefix_size();
        const std::optional<std::size_t> size = bytes.size() < prefix ? prefix : frame_.stored_size(bytes);
        if (!size) {
            has_invalid_prefix_ = true;
            problem_ = "the record descriptor word is invalid. Check `format`, `header_bytes`, `length_prefix` and `length_includes_rdw`";
            return {found::wrong_type, 0, prefix, prefix};
        }
        if (bytes.size() >= *size) return {*size - prefix > max_size_ ? found::too_long : found::record, prefix, *size - prefix, *size};
        if (!at_end || bytes.empty()) return {};
        problem_ = sdk::join("the last record has ", bytes.size(), " of ", *size, " bytes; the data is truncated or `",
                             prefix == 0 ? "record_bytes" : "length_includes_rdw", "` is wrong");
        return {found::wrong_type, 0, bytes.size(), bytes.size()};
    }

    record_frame frame_;
    std::size_t max_size_;
    std::size_t header_;  // 0 once it is passed
    std::string problem_;
    bool has_invalid_prefix_ = false;
};

}  // namespace

std::unique_ptr<intake> make_binary_intake(const format_options& settings) { return std::make_unique<binary_intake>(settings); }

}  // namespace mqb::formats
