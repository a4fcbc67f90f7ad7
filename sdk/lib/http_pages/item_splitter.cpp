#include "item_splitter.hpp"

#include <mqb/base/byte_order_mark.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>
#include <charconv>
#include <utility>

namespace mqb::http_pages {

void item_splitter::feed(std::string_view data) {
    buffer_.erase(0, begin_);
    searched_ -= std::exchange(begin_, 0);
    buffer_ += data;
}

std::optional<item> item_splitter::next() {
    while (const std::optional<std::string_view> line = next_line()) {
        if (format_ == item_format::ndjson) {
            require_within_limit(line->size(), 0);
            if (line->find_first_not_of(" \t\r") != std::string_view::npos) return item{std::string(*line), {}, {}};
        } else if (!line->empty()) {
            add_field(*line);
        } else {
            item complete = std::exchange(event_, {});
            if (complete.id) last_id_ = complete.id;
            if (complete.payload.empty()) continue;
            complete.payload.pop_back();
            return complete;
        }
    }
    return std::nullopt;
}

// NDJSON lines end in LF or CRLF. An event stream may also use CR alone.
std::optional<std::string_view> item_splitter::next_line() {
    constexpr std::size_t syntax_bytes = 64;  // room for a byte order mark, a field name and a CR
    if (begin_ < buffer_.size() && std::exchange(follows_cr_, false) && buffer_[begin_] == '\n') searched_ = ++begin_;
    const auto is_end = [this](char c) { return c == '\n' || (c == '\r' && format_ == item_format::sse); };
    const auto end = std::find_if(buffer_.begin() + static_cast<std::ptrdiff_t>(searched_), buffer_.end(), is_end);
    searched_ = static_cast<std::size_t>(end - buffer_.begin());
    require_within_limit(searched_ - begin_, syntax_bytes);
    if (end == buffer_.end()) return std::nullopt;
    follows_cr_ = *end == '\r';
    std::string_view line = std::string_view(buffer_).substr(begin_, searched_ - begin_);
    begin_ = ++searched_;
    if (std::exchange(is_first_line_, false)) line = base::without_byte_order_mark(line);
    if (line.ends_with('\r')) line.remove_suffix(1);
    return line;
}

void item_splitter::add_field(std::string_view line) {
    const std::string_view name = line.substr(0, line.find(':'));
    std::string_view value = line.substr(std::min(name.size() + 1, line.size()));
    if (value.starts_with(' ')) value.remove_prefix(1);
    if (name == "data") {
        require_within_limit(event_.payload.size() + value.size(), 0);
        event_.payload.append(value).push_back('\n');
    } else if (name == "retry") {
        std::uint32_t number = 0;
        const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
        if (error == std::errc{} && end == value.data() + value.size()) retry_ms_ = number;
    } else if (name == "event" || name == "id") {
        constexpr std::size_t max_value_bytes = 4096;
        if (value.size() > max_value_bytes) throw sdk::rejected("the ", name, " field of an event exceeds 4096 bytes");
        if (name == "event")
            event_.event = value;
        else if (value.find('\0') == std::string_view::npos)
            event_.id = value;
    }
}

void item_splitter::require_within_limit(std::size_t size, std::size_t allowance) const {
    if (size > allowance && size - allowance > max_item_bytes_)
        throw sdk::rejected("an item of the stream exceeds the limit of ", max_item_bytes_, " bytes");
}

}  // namespace mqb::http_pages
