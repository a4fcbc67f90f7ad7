// Finds and replaces the fields of a JSON text by dotted path, without changing the text of any other value.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::stateful {

// Throws bad_config, naming `option`, unless `path` consists of names separated by dots.
void check_path(std::string_view option, std::string_view path);
// Appends valid JSON without its line breaks, which would split a record in a line-based output.
void append_on_one_line(std::string& output, std::string_view json);

// The last of repeated keys counts. Views are valid until the next read(). Threads: one.
class json_index {
    struct document;

public:
    // A value of the document. An absent one has no text and no children.
    class cursor {
    public:
        cursor() = default;

        bool exists() const noexcept { return index_ != end_; }
        std::string_view json() const;
        std::string_view name() const;
        // By member name or array index.
        cursor child(std::string_view key) const;
        cursor first_child() const;
        cursor next_sibling() const;

    private:
        friend class json_index;
        cursor(const document* owner, std::size_t index, std::size_t end) noexcept : owner_(owner), index_(index), end_(end) {}

        const document* owner_ = nullptr;
        std::size_t index_ = 0;
        std::size_t end_ = 0;  // the first node after the last sibling
    };

    json_index();
    ~json_index();

    // False if the text is not valid JSON, or is nested more than 128 levels deep. The other functions require a successful read.
    bool read(std::string_view text);
    cursor top() const;
    // The JSON text at a path of member names and array indexes. Empty if the field is missing or null.
    std::string_view find(std::string_view path) const;
    // The document with `json` at the path, creating missing objects. Nothing if the path leads through another kind of value.
    std::optional<std::string> with_field(std::string_view path, std::string_view json) const;

private:
    std::unique_ptr<document> document_;
};

}  // namespace mqb::stateful
