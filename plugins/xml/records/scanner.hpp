// Finds the tags of a document of any size. It leaves the checks of attributes, references and characters to the parser of each record.
#pragma once

#include "../text_place.hpp"
#include "text_source.hpp"

namespace mqb::xml {

// `ignored` is whitespace, a comment or a processing instruction. `cut` is markup in which the file ends.
enum class token { start_tag, empty_tag, end_tag, text, doctype, ignored, malformed, cut, end };

// buffer_ holds the text from offset dropped_ on, and counted_ <= cursor_ are indexes in it. The text from the mark on stays in buffer_
// while it has at most max_bytes_; after that, excerpt_ has its start.
class scanner {
public:
    scanner(text_source& source, std::uint64_t max_bytes) : source_(source), max_bytes_(max_bytes) {}

    token next();
    // Of the last tag, as the source encodes it.
    const std::string& name() const noexcept { return name_; }
    std::uint64_t offset() const noexcept { return dropped_ + cursor_; }
    text_place place() noexcept;

    // Starts a range at the next token.
    void mark() noexcept;
    std::uint64_t marked_bytes() const noexcept { return offset() - mark_; }
    // Only the start of a range that is longer than max_bytes.
    std::string_view marked_text() const noexcept;

private:
    std::string_view rest() const noexcept { return std::string_view(buffer_).substr(cursor_); }
    bool refill();
    bool has(std::size_t size);
    bool skip_prefix(std::string_view prefix);
    bool skip_past(std::string_view terminator);
    token scan_text();
    token scan_tag();
    token scan_doctype();

    text_source& source_;
    const std::uint64_t max_bytes_;
    std::string buffer_;
    std::string excerpt_;
    std::string name_;
    std::uint64_t dropped_ = 0;
    std::uint64_t mark_ = 0;
    std::size_t cursor_ = 0;
    std::size_t counted_ = 0;
    text_place place_;  // of counted_
};

}  // namespace mqb::xml
