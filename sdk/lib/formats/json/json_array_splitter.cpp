#include "json_array_splitter.hpp"

#include <utility>

namespace mqb::formats {
namespace {

bool is_json_space(char byte) noexcept { return byte == ' ' || byte == '\n' || byte == '\r' || byte == '\t'; }

}  // namespace

void json_array_splitter::resume(std::string_view start) noexcept { skip_punctuation(start); }

std::size_t json_array_splitter::skip_punctuation(std::string_view unread) noexcept {
    std::size_t at = 0;
    for (; at < unread.size(); ++at) {
        const char byte = unread[at];
        if (byte == (in_array_ ? ']' : '['))
            in_array_ = !in_array_;
        else if (byte != ',' && !is_json_space(byte))
            break;
    }
    return at;
}

// True: the element has scan_.searched bytes.
bool json_array_splitter::find_end(std::string_view element) noexcept {
    for (scan& s = scan_; s.searched < element.size();) {
        const char byte = element[s.searched];
        if (s.in_string) {
            ++s.searched;
            if (std::exchange(s.after_backslash, false)) continue;
            s.after_backslash = byte == '\\';
            s.in_string = byte != '"' && byte != '\n';  // a missing quote must not invert the rest of the file
            if (!s.in_string && s.depth == 0) return true;
            continue;
        }
        if (s.depth == 0 && s.searched + s.skipped > 0 && (byte == ',' || byte == ']' || byte == '\n' || byte == '\r')) return true;
        ++s.searched;
        s.in_string = byte == '"';
        if (byte == '{' || byte == '[') ++s.depth;
        if ((byte == '}' || byte == ']') && s.depth > 0 && --s.depth == 0) return true;
    }
    return false;
}

look json_array_splitter::next(std::string_view unread, bool at_end) noexcept {
    const std::size_t begin = scan_.searched + scan_.skipped == 0 ? skip_punctuation(unread) : 0;
    const std::string_view rest = unread.substr(begin);
    const bool is_whole = find_end(rest);
    if (!is_whole && !at_end) {
        if (scan_.skipped + rest.size() <= longest_) return {found::more, 0, 0, begin};
        scan_.searched = 0;
        const std::size_t earlier = std::exchange(scan_.skipped, scan_.skipped + rest.size());
        return {found::too_much, begin, scan_.skipped, unread.size(), earlier};
    }
    const scan done = std::exchange(scan_, {});
    look seen{found::record, begin, done.skipped + done.searched, begin + done.searched, done.skipped};
    if (!is_whole && (std::exchange(in_array_, false) || done.depth > 0 || done.in_string))
        seen.what = found::open_quote;
    else if (seen.size > longest_)
        seen.what = found::too_long;
    else if (seen.size == 0)
        seen.what = found::more;
    return seen;
}

}  // namespace mqb::formats
