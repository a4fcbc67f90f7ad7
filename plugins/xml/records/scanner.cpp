#include "scanner.hpp"

#include "xml/syntax.hpp"

namespace mqb::xml {

namespace {

constexpr std::size_t max_scanned_name = 4096;
constexpr std::size_t max_excerpt = 64 << 10;

bool ends_name(char byte) noexcept { return static_cast<unsigned char>(byte) <= ' ' || byte == '>' || byte == '/' || byte == '<'; }

}  // namespace

text_place scanner::place() noexcept {
    place_.advance(std::string_view(buffer_).substr(counted_, cursor_ - counted_));
    counted_ = cursor_;
    return place_;
}

void scanner::mark() noexcept { mark_ = offset(); }

std::string_view scanner::marked_text() const noexcept {
    if (mark_ < dropped_) return excerpt_;
    const std::string_view text = std::string_view(buffer_).substr(mark_ - dropped_, marked_bytes());
    return text.size() > max_bytes_ ? text.substr(0, max_excerpt) : text;
}

bool scanner::refill() {
    const bool is_too_long = marked_bytes() > max_bytes_;
    if (is_too_long && mark_ >= dropped_) excerpt_ = marked_text();
    const std::size_t unused = is_too_long ? cursor_ : mark_ - dropped_;
    place();
    buffer_.erase(0, unused);
    dropped_ += unused;
    cursor_ -= unused;
    counted_ = cursor_;
    return source_.append_block(buffer_);
}

bool scanner::has(std::size_t size) {
    while (buffer_.size() - cursor_ < size) {
        if (!refill()) return false;
    }
    return true;
}

bool scanner::skip_prefix(std::string_view prefix) {
    if (!has(prefix.size()) || !rest().starts_with(prefix)) return false;
    cursor_ += prefix.size();
    return true;
}

bool scanner::skip_past(std::string_view terminator) {
    while (has(terminator.size())) {
        if (const std::size_t found = rest().find(terminator); found != std::string_view::npos) {
            cursor_ += found + terminator.size();
            return true;
        }
        cursor_ = buffer_.size() - (terminator.size() - 1);
    }
    cursor_ = buffer_.size();
    return false;
}

token scanner::next() {
    if (!has(1)) return token::end;
    if (buffer_[cursor_] != '<') return scan_text();
    ++cursor_;
    if (!has(1)) return token::cut;
    if (buffer_[cursor_] == '?') return skip_past("?>") ? token::ignored : token::cut;
    if (buffer_[cursor_] != '!') return scan_tag();
    if (skip_prefix("!--")) return skip_past("-->") ? token::ignored : token::cut;
    if (skip_prefix("![CDATA[")) return skip_past("]]>") ? token::text : token::cut;
    if (skip_prefix("!DOCTYPE")) return scan_doctype();
    return scan_tag() == token::cut ? token::cut : token::malformed;
}

token scanner::scan_text() {
    const std::string_view text = rest().substr(0, rest().find('<'));
    cursor_ += text.size();
    return is_blank(text) ? token::ignored : token::text;
}

// No tag contains "<", so a stray bracket or quote does not hide the tags behind it.
token scanner::scan_tag() {
    const bool is_end_tag = skip_prefix("/");
    has(max_scanned_name);
    const std::string_view head = rest().substr(0, max_scanned_name);
    name_.assign(head.begin(), std::ranges::find_if(head, ends_name));
    cursor_ += name_.size();
    char quote = 0;
    char previous = 0;
    while (has(1)) {
        const char byte = buffer_[cursor_];
        if (byte == '<') return token::malformed;
        ++cursor_;
        if (quote != 0) {
            if (byte == quote) quote = 0;
        } else if (byte == '"' || byte == '\'') {
            quote = byte;
        } else if (byte == '>') {
            if (is_end_tag) return token::end_tag;
            return previous == '/' ? token::empty_tag : token::start_tag;
        }
        previous = byte;
    }
    return token::cut;
}

token scanner::scan_doctype() {
    bool is_in_subset = false;
    while (has(1)) {
        const char byte = buffer_[cursor_];
        ++cursor_;
        if (byte == '>' && !is_in_subset) return token::doctype;
        if (byte == '[' || byte == ']')
            is_in_subset = byte == '[';
        else if (byte == '"' || byte == '\'')
            skip_past({&byte, 1});
        else if (byte == '<' && skip_prefix("!--"))
            skip_past("-->");
        else if (byte == '<' && skip_prefix("?"))
            skip_past("?>");
    }
    return token::cut;
}

}  // namespace mqb::xml
