// Turns bytes that arrive in pieces into messages: lines, JSON Lines, syslog messages or binary records.
#pragma once

#include "formats/intake/decoded_text.hpp"
#include "formats/intake/intake.hpp"

namespace mqb::formats {

enum class stream_state {
    open,
    idle,   // nothing has arrived for record_timeout
    ended,  // the last record needs no delimiter; another stream may follow once everything is taken
    cut,    // a partial record is malformed
};

// It holds one record up to the limit and one piece, provided that bytes are added only after take() has returned true.
// A stream of lines or JSON Lines is converted if it starts with a byte order mark. Threads: one at a time.
class stream_reader {
public:
    // drops_partial: the partial record of a cut stream is only counted.
    stream_reader(sdk::host_ref host, const format_options& options, bool drops_partial = false);

    std::span<char> room() { return bytes_.room(); }
    void filled(std::size_t size) { bytes_.filled(size); }
    void append(std::string_view piece) { bytes_.append(piece); }
    void trim() { bytes_.trim(); }

    // False: the batch is full. A malformed record is added with add_broken(), and its reason names `origin`.
    bool take(sdk::batch& batch, const batch_limits& limits, stream_state state, std::string_view origin);
    // The rest of this stream cannot be read.
    bool has_lost_boundaries() const noexcept { return has_lost_boundaries_; }

private:
    bool knows_encoding(stream_state state);
    void keep_malformed(const look& record);

    sdk::host_ref host_;
    std::size_t max_size_, kept_size_;
    bool drops_partial_, is_text_;
    std::unique_ptr<intake> intake_;
    decoded_text bytes_{64 << 10};
    std::string malformed_;
    std::string problem_;  // not empty: malformed_ is complete
    bool has_lost_boundaries_ = false, is_closed_ = false;
};

}  // namespace mqb::formats
