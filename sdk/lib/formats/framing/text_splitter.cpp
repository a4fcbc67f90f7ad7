#include "text_splitter.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

namespace mqb::formats {

bool is_divided_by(std::string_view payload, std::string_view delimiter) {
    if (payload.find(delimiter) != std::string_view::npos) return true;
    const std::size_t overlap = std::min(payload.size(), delimiter.size() - 1);
    if (overlap == 0) return false;
    std::string tail(payload.substr(payload.size() - overlap));
    tail += delimiter;
    return tail.find(delimiter) < overlap;
}

text_splitter::text_splitter(const format_options& options) : delimiter_(options.delimiter_text()), max_size_(options.max_record_bytes) {
    if (!options.record_start) return;
    start_ = std::make_shared<re2::RE2>(*options.record_start, re2::RE2::Options(re2::RE2::Quiet));
    if (!start_->ok()) throw sdk::bad_config("record_start: is not a valid regular expression: ", start_->error());
}

bool text_splitter::starts_record(std::string_view line) const {
    if (line.ends_with('\r')) line.remove_suffix(1);
    return re2::RE2::PartialMatch(re2::StringPiece(line.data(), std::min(line.size(), matched_bytes)), *start_);
}

text_splitter::record_end text_splitter::find_end(std::string_view unread, std::size_t from, bool at_end, bool is_idle) const {
    const std::size_t window = matched_bytes + delimiter_.size();
    for (std::size_t end = unread.find(delimiter_, from); end != std::string_view::npos; end = unread.find(delimiter_, from)) {
        if (!start_) return {end, true};
        from = end + delimiter_.size();
        const std::string_view ahead = unread.substr(from, window);
        if (ahead.empty()) return {end, at_end || is_idle};
        const std::size_t line_size = ahead.find(delimiter_);
        const bool is_known = at_end || line_size != std::string_view::npos || ahead.size() == window;
        if (!is_known) return {end, is_idle && starts_record(ahead)};
        if (starts_record(ahead.substr(0, line_size))) return {end, true};
    }
    const std::size_t partial_delimiter = at_end ? 0 : std::min(unread.size() - from, delimiter_.size() - 1);
    return {unread.size() - partial_delimiter, false};
}

look text_splitter::next(std::string_view unread, bool at_end, bool is_idle) {
    for (std::size_t begin = 0;;) {
        const std::size_t from = std::min(begin + std::exchange(searched_, 0), unread.size());
        const record_end end = find_end(unread, from, at_end, is_idle);
        const bool is_complete = end.is_found || at_end;
        const std::size_t size = skipped_ + end.offset - begin;
        const std::size_t taken = end.offset + (end.is_found ? delimiter_.size() : 0);
        if (size > max_size_) {
            const std::size_t earlier = std::exchange(skipped_, is_complete ? 0 : size);
            return {is_complete ? found::too_long : found::too_much, begin, size, taken, earlier};
        }
        if (is_complete && size > 0) return {found::record, begin, size, taken};
        if (!end.is_found) {
            searched_ = size;
            return {found::more, 0, 0, begin};
        }
        begin = taken;
    }
}

}  // namespace mqb::formats
