#include "stream_reader.hpp"

#include <mqb/sdk/utf8.hpp>

#include "counted_splitter.hpp"
#include "framed_intake.hpp"

namespace mqb::formats {

stream_reader::stream_reader(sdk::host_ref host, const format_options& options, bool drops_partial)
    : host_(host), max_size_(options.max_record_bytes), drops_partial_(drops_partial) {
    if (options.is_syslog || is_binary(options.format))
        intake_ = std::make_unique<framed_intake<counted_splitter>>(options);
    else
        intake_ = make_intake(options, {});
    intake_->resume({});  // nothing is detected from the first bytes, which would delay them
}

bool stream_reader::take(sdk::batch& batch, const batch_limits& limits, stream_state state, std::string_view origin) {
    intake_->begin(batch, 0, nullptr);
    intake_->set_idle(state != stream_state::open);
    for (;;) {
        if (!problem_.empty()) {
            if (!limits.admits(batch, malformed_.size())) return false;
            std::string reason;
            sdk::append_as_utf8(sdk::join("a record from ", origin, ": ", std::exchange(problem_, {})), reason);
            batch.add_broken(std::exchange(malformed_, {}), reason);
            host_.count(refused_records_counter, 1);
        }
        if (is_closed_) return true;
        const look record = intake_->take(bytes_.unread(), state == stream_state::ended, batch, limits);
        if (record.what == found::too_much || is_broken(record.what))
            keep_malformed(bytes_.unread().substr(record.begin, record.size - record.earlier));
        bytes_.drop(record.taken);
        if (record.what == found::record) return false;
        if (is_broken(record.what)) {
            problem_ = problem_of(record);
            has_lost_boundaries_ = intake_->has_lost_boundaries();
            continue;
        }
        if (state != stream_state::cut) return true;
        is_closed_ = true;
        keep_malformed(bytes_.unread());
        if (malformed_.empty()) return true;
        if (drops_partial_)
            host_.count("partial_records_dropped", 1);
        else
            problem_ = "the connection ended inside it; if the sender omits its last delimiter, set `on_partial_record: pass`";
    }
}

void stream_reader::keep_malformed(std::string_view part) { malformed_ += part.substr(0, max_size_ - malformed_.size()); }

std::string stream_reader::problem_of(const look& record) const {
    if (record.what == found::open_quote) return "the data ends inside it";
    if (record.what == found::wrong_type) return intake_->why_wrong();
    return sdk::join("it is longer than max_message_bytes (", max_size_, "), so only its beginning is kept");
}

}  // namespace mqb::formats
