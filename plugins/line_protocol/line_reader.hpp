// Reads the points of a text in line protocol, with the escapes of InfluxDB 1.
#pragma once

#include "config.hpp"

namespace mqb::line_protocol {

struct point_entry {
    std::string key;
    std::string value;  // a string without escapes, or the JSON form of any other type
    field_type type = field_type::string;
};

struct parsed_point {
    std::string measurement;
    std::vector<point_entry> tags;
    std::vector<point_entry> fields;
    std::optional<std::int64_t> nanoseconds;
};

// The text and the options must outlive it.
class line_reader {
public:
    line_reader(std::string_view text, const config& options);

    // Skips comments and blank lines. Returns false at the end. Throws sdk::rejected.
    bool read(parsed_point& point);
    // Names the line on which the last point starts.
    sdk::failure error(std::string_view problem) const;

private:
    enum class token { measurement, tag, field_key };

    bool find_point();
    bool skip(char wanted) noexcept;
    void skip_blanks() noexcept;
    bool is_at_line_end() const noexcept;
    std::string_view take_word() noexcept;
    void read_unquoted(std::string& text, token kind);
    void read_tag(point_entry& tag);
    void read_field(point_entry& field);
    void read_quoted(point_entry& field);
    std::optional<std::int64_t> read_timestamp();

    const std::string_view text_;
    const config& options_;
    std::string_view rest_;
    std::size_t point_offset_ = 0;
};

}  // namespace mqb::line_protocol
