// Finds records that end with a delimiter of any length, or where a line matches `record_start`.
#pragma once

#include <memory>

#include "formats/format_options.hpp"
#include "formats/line_splitter.hpp"

namespace re2 {
class RE2;
}

namespace mqb::formats {

// Whether a reader would find the delimiter before the end of this payload, once it is appended.
bool is_divided_by(std::string_view payload, std::string_view delimiter);

// The protocol of `look` is that of line_splitter. A record is not taken before its end is known, unless it is too long.
class text_splitter {
public:
    static constexpr std::size_t matched_bytes = 1024;  // of a line

    // Throws bad_config for an invalid pattern.
    explicit text_splitter(const format_options& options);

    void set_longest(std::size_t longest) noexcept { max_size_ = longest; }

    // is_idle: a record of complete lines does not wait for the next line.
    look next(std::string_view unread, bool at_end, bool is_idle);

private:
    struct record_end {
        std::size_t offset;  // the record reaches at least this far
        bool is_found;
    };
    record_end find_end(std::string_view unread, std::size_t from, bool at_end, bool is_idle) const;
    bool starts_record(std::string_view line) const;

    std::string delimiter_;
    std::size_t max_size_;
    std::shared_ptr<const re2::RE2> start_;  // null: every delimiter ends a record
    std::size_t searched_ = 0;               // unread bytes in which the record does not end
    std::size_t skipped_ = 0;                // taken bytes of a record that is too long
};

}  // namespace mqb::formats
