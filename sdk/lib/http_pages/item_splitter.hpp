// Splits a body that arrives in pieces into NDJSON lines or server-sent events.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::http_pages {

enum class item_format { ndjson, sse };

struct item {
    std::string payload;
    std::optional<std::string> id;  // of an event that has its own
    std::string event;
    bool operator==(const item&) const = default;
};

class item_splitter {
public:
    item_splitter(item_format format, std::uint64_t max_item_bytes) : format_(format), max_item_bytes_(max_item_bytes) {}

    item_format format() const noexcept { return format_; }
    void feed(std::string_view data);
    // The body is complete, so an item without its terminator counts too.
    void finish() { feed("\n\n"); }
    // Nothing if more data is needed. Throws sdk::failure for an item that exceeds the limit.
    std::optional<item> next();

    std::size_t buffered() const noexcept { return buffer_.size() - begin_ + event_.payload.size(); }
    // The reconnection time that an event stream has requested.
    std::optional<std::uint32_t> retry_ms() const noexcept { return retry_ms_; }
    // The id that the latest complete event has set, even if that event had no data.
    const std::optional<std::string>& last_id() const noexcept { return last_id_; }

private:
    std::optional<std::string_view> next_line();
    void add_field(std::string_view line);
    void require_within_limit(std::size_t size, std::size_t allowance) const;

    item_format format_;
    std::uint64_t max_item_bytes_;
    std::string buffer_;
    std::size_t begin_ = 0, searched_ = 0;  // offsets of the current line, and of the first byte that may end it
    bool is_first_line_ = true, follows_cr_ = false;
    item event_;  // its payload ends in a line feed until it is complete
    std::optional<std::uint32_t> retry_ms_;
    std::optional<std::string> last_id_;
};

}  // namespace mqb::http_pages
