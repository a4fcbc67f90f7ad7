// The intake that makes each record of a text_splitter or a counted_splitter a message, unchanged.
#pragma once

#include <mqb/base/utf8.hpp>

#include "formats/intake/intake.hpp"

namespace mqb::formats {

template <class Splitter>
class framed_intake final : public intake {
public:
    explicit framed_intake(const format_options& options) : splitter_(options), is_raw_(options.format == record_format::raw) {}

    void set_idle(bool is_idle) override { is_idle_ = is_idle; }
    void set_longest(std::size_t longest) override {
        if constexpr (requires { splitter_.set_longest(longest); }) splitter_.set_longest(longest);
    }
    bool has_lost_boundaries() const override { return has_invalid_prefix_; }
    std::string why_wrong() const override { return "its length is invalid; check `length_prefix` and `length_includes_rdw`"; }

    look take(std::string_view unread, bool at_end, sdk::batch& batch, const batch_limits& limits) override {
        return take_all(unread, 0, batch, limits, [&](std::string_view rest) -> look {
            const look record = splitter_.next(rest, at_end, is_idle_);
            has_invalid_prefix_ = record.what == found::wrong_type;
            if (record.what != found::record) return record;
            if (requires_utf8_ && !base::is_utf8(rest.substr(record.begin, record.size))) return as_wrong(record);
            if (!limits.admits(batch, record.size)) return full;
            sdk::added_message message = batch.add(rest.substr(record.begin, record.size));
            message.lane(lane_);
            if (is_raw_) message.text(original_format_key, "raw");
            return record;
        });
    }

private:
    Splitter splitter_;
    bool is_raw_;
    bool is_idle_ = false, has_invalid_prefix_ = false;
};

}  // namespace mqb::formats
