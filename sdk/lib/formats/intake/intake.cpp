#include "intake.hpp"

#include <mqb/base/utf8.hpp>

#include "binary_intake.hpp"
#include "csv_intake.hpp"
#include "formats/framing/framed_intake.hpp"
#include "formats/framing/text_splitter.hpp"
#include "json_intake.hpp"

namespace mqb::formats {
namespace {

class raw_intake : public intake {
public:
    explicit raw_intake(const format_options& c)
        : splitter_(c.delimiter_byte(), c.max_record_bytes, true), delimiter_(c.delimiter_byte()), keeps_empty_lines_(c.keep_empty_lines) {}

    void set_longest(std::size_t longest) override { splitter_.set_longest(longest); }

    // All messages of a batch share one block of metadata.
    void begin(sdk::batch& to, std::uint64_t lane, std::vector<std::uint64_t>* ends) override {
        intake::begin(to, lane, ends);
        constexpr std::string_view key = original_format_key, value = "raw";
        constexpr std::size_t size = 8 + key.size() + value.size();
        mqb_meta_put(to.prepare(size), size, 0, MQB_META_TEXT, sdk::text_of(key), value.data(), value.size());
        metadata_size_ = size;
        metadata_at_ = to.keep(size);
    }
    look take(std::string_view unread, bool at_end, sdk::batch& to, const batch_limits& limits) override {
        return requires_utf8_ ? take_lines<true>(unread, at_end, to, limits) : take_lines<false>(unread, at_end, to, limits);
    }

private:
    // Flattened, because a call costs about as much as copying a short line.
    template <bool RequiresUtf8>
    [[gnu::flatten]] look take_lines(std::string_view unread, bool at_end, sdk::batch& to, const batch_limits& limits) {
        return take_all(unread, 0, to, limits, [&](std::string_view rest) {
            const look seen = keeps_empty_lines_ ? next_line(rest, at_end) : splitter_.next(rest, at_end);
            if (seen.what != found::record) return seen;
            if (RequiresUtf8 && !base::is_utf8(rest.substr(seen.begin, seen.size))) return as_wrong(seen);
            if (!limits.admits(to, seen.size)) return full;
            mqb_message& message = to.add(rest.substr(seen.begin, seen.size)).lane(lane_).raw();
            message.metadata = {to.at(metadata_at_), metadata_size_, message.payload.owner};
            return seen;
        });
    }

    // The splitter skips an empty line, so it is shown a short line alone. That may also be the end of a record that is too long.
    look next_line(std::string_view rest, bool at_end) noexcept {
        const std::size_t size = rest.substr(0, 2).find(delimiter_);
        if (size == std::string_view::npos) return splitter_.next(rest, at_end);
        const look seen = splitter_.next(rest.substr(0, size + 1), at_end);
        return seen.what == found::more ? look{found::record, 0, size, size + 1} : seen;
    }

    line_splitter splitter_;
    char delimiter_;
    bool keeps_empty_lines_;
    std::size_t metadata_at_ = 0, metadata_size_ = 0;
};

}  // namespace

void intake::warn_once(unsigned what, std::string text, const char* at) {
    if (!is_new(what)) return;
    warned_ |= what;
    notices_.push_back({std::move(text), at});
}

std::unique_ptr<intake> make_intake(const format_options& c, const intake_source& source) {
    if (c.has_text_framing()) return std::make_unique<framed_intake<text_splitter>>(c);
    if (c.format == record_format::raw) return std::make_unique<raw_intake>(c);
    if (is_binary(c.format)) return make_binary_intake(c);
    return is_table(c.format) ? make_csv_intake(c, source) : make_json_intake(c, source);
}

}  // namespace mqb::formats
