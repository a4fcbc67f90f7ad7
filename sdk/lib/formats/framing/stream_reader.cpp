#include "stream_reader.hpp"

#include <mqb/base/utf8.hpp>

#include "counted_splitter.hpp"
#include "framed_intake.hpp"

namespace mqb::formats {

stream_reader::stream_reader(sdk::host_ref host, const format_options& options, bool drops_partial)
    : host_(host), max_size_(options.max_record_bytes), kept_size_(options.kept_bytes()), drops_partial_(drops_partial),
      is_text_(!options.is_syslog && !is_binary(options.format)) {
    if (is_text_)
        intake_ = make_intake(options, {});
    else
        intake_ = std::make_unique<framed_intake<counted_splitter>>(options);
    intake_->resume({});  // line endings are not detected from the first bytes, which would delay them
}

bool stream_reader::take(sdk::batch& batch, const batch_limits& limits, stream_state state, std::string_view origin) {
    if (!knows_encoding(state)) return true;
    if (state == stream_state::ended) bytes_.finish();
    intake_->begin(batch, 0, nullptr);
    intake_->set_idle(state != stream_state::open);
    for (;;) {
        if (!problem_.empty()) {
            if (!limits.admits(batch, malformed_.size())) return false;
            std::string reason;
            base::append_as_utf8(sdk::join("a record from ", origin, ": ", std::exchange(problem_, {})), reason);
            batch.add_broken(std::exchange(malformed_, {}), reason);
            host_.count(refused_records_counter, 1);
        }
        if (is_closed_) return true;
        const look record = intake_->take(bytes_.unread(), state == stream_state::ended, batch, limits);
        if (record.what == found::too_much || is_broken(record.what)) keep_malformed(record);
        bytes_.drop(record.taken);
        if (record.what == found::record) return false;
        if (is_broken(record.what)) {
            has_lost_boundaries_ = intake_->has_lost_boundaries();
            continue;
        }
        if (state == stream_state::ended) bytes_.start(0);
        if (state != stream_state::cut) return true;
        is_closed_ = true;
        if (malformed_.empty()) malformed_ = bytes_.unread_bytes().substr(0, max_size_);
        if (malformed_.empty()) return true;
        if (drops_partial_)
            host_.count("partial_records_dropped", 1);
        else
            problem_ = "the connection ended inside it; if the sender omits its last delimiter, set `on_partial_record: pass`";
    }
}

bool stream_reader::knows_encoding(stream_state state) {
    if (!is_text_) return true;
    if (!bytes_.read_mark(state == stream_state::ended || state == stream_state::cut)) return false;
    intake_->require_utf8(bytes_.encoding().is_stated());
    return true;
}

void stream_reader::keep_malformed(const look& record) {
    const std::string_view part = bytes_.unread().substr(record.begin, record.size - record.earlier);
    if (record.what == found::too_much || record.what == found::too_long) {
        malformed_ += part.substr(0, kept_size_ - malformed_.size());
        if (record.what == found::too_long)
            problem_ = sdk::join("it is longer than max_message_bytes (", max_size_, "), so only its beginning is kept");
    } else if (is_text_ && !base::is_utf8(part)) {
        malformed_ = bytes_.original_bytes(record.begin, part.size());
        problem_ = "the text is not valid " + (bytes_.encoding().is_stated() ? bytes_.encoding().name : "UTF-8");
    } else {
        malformed_ = part.substr(0, max_size_);
        problem_ = record.what == found::open_quote ? "the data ends inside it" : intake_->why_wrong();
    }
}

}  // namespace mqb::formats
