// Applies a schema in one pass to objects of strings that have the same keys in the same order, such as the rows of a CSV file.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::core {

// A layout comes from a row that the schema has accepted. It accepts another row only if all bytes between the cells are the same, so
// the structure, repeated keys and required fields need no second check. It reports no errors: transform_schema::write decides
// about every row that it declines. One thread.
class row_layout {
public:
    static constexpr std::size_t max_row_bytes = 32 << 10;

    // What a cell may become. Without a type, it stays a string.
    struct conversion {
        bool to_integer = false;
        bool to_number = false;
        bool to_boolean = false;
        bool empty_to_null = false;

        [[nodiscard]] bool has_type() const noexcept { return to_integer || to_number || to_boolean; }
    };

    // `prefix`: the text after the previous cell's closing quote, up to and including this cell's opening quote.
    // `choices`: the JSON texts of which the result must be one; empty allows any.
    void add_column(std::string_view prefix, conversion target, std::vector<std::string> choices);
    // `suffix`: the text after the last cell's closing quote, and `replacement` the same with the defaults of missing fields.
    void set_ending(std::string_view suffix, std::string_view replacement);

    // Empty if the row is declined, and `row` itself if the schema leaves it alone. Valid until the next call.
    [[nodiscard]] std::string_view apply(std::string_view row);

private:
    struct column {
        std::string prefix;  // padded for whole chunks
        std::size_t prefix_size = 0;
        std::uint32_t last_chunk = 0;  // the positions of the prefix in its last chunk
        bool is_converted = false;
        conversion target;
        std::vector<std::string> choices;
    };

    static bool copy_prefix(const column& expected, const char* from, char* to) noexcept;
    // Both return the end of the value that they have written, or null.
    char* convert(std::string_view cell, conversion target, char* to);
    char* convert_unusual(std::string_view cell, conversion target, char* to);

    std::vector<column> columns_;
    std::string suffix_, new_suffix_;
    bool changes_rows_ = false;
    std::vector<char> input_, output_;
    std::string value_;
};

}  // namespace mqb::core
