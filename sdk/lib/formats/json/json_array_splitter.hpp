// Finds the elements of a JSON array in a stream, holding one element at a time. A value outside an array is one record.
#pragma once

#include <cstddef>
#include <string_view>

#include "formats/line_splitter.hpp"

namespace mqb::formats {

// It only tracks brackets and strings; the caller validates each element. The protocol of `look` is that of line_splitter.
class json_array_splitter {
public:
    explicit json_array_splitter(std::size_t longest) noexcept : longest_(longest) {}

    void set_longest(std::size_t longest) noexcept { longest_ = longest; }

    // Reading continues after an element of a file that starts with this text.
    void resume(std::string_view start) noexcept;

    // open_quote: the file ends inside an element, or before the end of the array, in which case the record is empty.
    look next(std::string_view unread, bool at_end) noexcept;

private:
    std::size_t skip_punctuation(std::string_view unread) noexcept;
    bool find_end(std::string_view element) noexcept;

    std::size_t longest_;
    bool in_array_ = false;
    struct scan {
        std::size_t searched = 0;  // bytes of the element that are still unread
        std::size_t skipped = 0;   // bytes of an overlong element that were already taken
        std::size_t depth = 0;
        bool in_string = false, after_backslash = false;
    } scan_;
};

}  // namespace mqb::formats
