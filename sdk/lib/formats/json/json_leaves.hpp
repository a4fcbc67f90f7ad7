// Json leaves: the values of an object, and of the objects in it, with their paths.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace mqb::formats {

// Kept for many texts, since it keeps its memory. Every view ends with the next call, or with the text.
class json_leaves {
public:
    // Scans a text and stands before its first value; false: it is not a JSON object, or has a byte order mark.
    // into_objects: an object is no value, but its members are, named `object.member`.
    bool begin(std::string_view text, bool into_objects);
    // Returns to the place before the first value.
    void rewind();

    // Moves to the next value; false: there is none.
    bool next();
    // The key of the value, and of the objects around it, unescaped.
    std::string_view path() const noexcept { return path_; }
    std::string_view value() const noexcept { return members_[next_ - 1].value; }

private:
    struct member {
        std::string_view key;    // with its escapes
        std::string_view value;  // empty for an object whose members follow
        std::size_t depth;       // 1 for a member of the outermost object
    };
    struct collector;

    std::vector<member> members_;
    std::size_t next_ = 0;
    std::string names_;                      // of the open objects, each with a dot behind it, and of the value
    std::vector<std::size_t> prefix_sizes_;  // for each open object, how much of names_ stands before its members
    std::string_view path_;
};

}  // namespace mqb::formats
