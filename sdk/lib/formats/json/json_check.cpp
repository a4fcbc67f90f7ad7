#include "json_check.hpp"

#include <algorithm>
#include <limits>

#include <boost/json/basic_parser_impl.hpp>

#include <mqb/sdk/text.hpp>

#include "formats/utf8.hpp"

namespace mqb::formats {
namespace {

namespace json = boost::json;

// Hears every part of the text and remembers nothing.
struct deaf {
    static constexpr std::size_t max_object_size = std::numeric_limits<std::size_t>::max();
    static constexpr std::size_t max_array_size = std::numeric_limits<std::size_t>::max();
    static constexpr std::size_t max_key_size = std::numeric_limits<std::size_t>::max();
    static constexpr std::size_t max_string_size = std::numeric_limits<std::size_t>::max();

    using error = boost::system::error_code;
    bool on_document_begin(error&) { return true; }
    bool on_document_end(error&) { return true; }
    bool on_array_begin(error&) { return true; }
    bool on_array_end(std::size_t, error&) { return true; }
    bool on_object_begin(error&) { return true; }
    bool on_object_end(std::size_t, error&) { return true; }
    bool on_string_part(json::string_view, std::size_t, error&) { return true; }
    bool on_string(json::string_view, std::size_t, error&) { return true; }
    bool on_key_part(json::string_view, std::size_t, error&) { return true; }
    bool on_key(json::string_view, std::size_t, error&) { return true; }
    bool on_number_part(json::string_view, error&) { return true; }
    bool on_int64(std::int64_t, json::string_view, error&) { return true; }
    bool on_uint64(std::uint64_t, json::string_view, error&) { return true; }
    bool on_double(double, json::string_view, error&) { return true; }
    bool on_bool(bool, error&) { return true; }
    bool on_null(error&) { return true; }
    bool on_comment_part(json::string_view, error&) { return true; }
    bool on_comment(json::string_view, error&) { return true; }
};

json::parse_options options() {
    json::parse_options chosen;
    chosen.max_depth = 512;
    return chosen;
}

}  // namespace

struct json_check::parser {
    // A text that ends where the parser begins is taken for one that is cut: its own address is the parser's mark for that. So the
    // byte before it is ours.
    char apart = 0;
    json::basic_parser<deaf> basic{options()};
};

json_check::json_check() : parser_(std::make_unique<parser>()) {}
json_check::~json_check() = default;

bool json_check::is_json(std::string_view text) {
    boost::system::error_code error;
    parser_->basic.reset();
    return parser_->basic.write_some(false, text.data(), text.size(), error) == text.size() && !error;
}

bool json_check::is_json_stream(const std::function<std::string()>& next_piece) {
    boost::system::error_code error;
    parser_->basic.reset();
    for (std::string piece = next_piece(); !piece.empty(); piece = next_piece())
        if (parser_->basic.write_some(true, piece.data(), piece.size(), error) != piece.size() || error) return false;
    return parser_->basic.done();
}

std::string json_check::why_not(std::string_view text) {
    constexpr std::string_view white = " \t\r\n";
    if (text.find_first_not_of(white) == std::string_view::npos) return text.empty() ? "it is empty" : "it contains only white space";
    if (!is_utf8(text)) return sdk::join("it is not UTF-8 at byte ", valid_utf8_prefix(text), " (a file input has the option `encoding`)");
    boost::system::error_code error;
    parser_->basic.reset();
    const std::size_t at = std::min(parser_->basic.write_some(false, text.data(), text.size(), error), text.size());
    if (error == json::error::too_deep) return "it is nested more than 512 levels deep";
    if (error == json::error::incomplete) return "it ends before its value is complete";
    const std::string_view rest = text.substr(at);
    const std::size_t previous = text.substr(0, at).find_last_not_of(white);
    const std::string_view gap = previous == std::string_view::npos ? "" : text.substr(previous, at - previous);
    std::string_view cause = error ? "a syntax error" : "more text after its value";
    if (rest.starts_with('/') || rest.starts_with('#'))
        cause = "a comment";
    else if (rest.starts_with("NaN") || rest.starts_with("Infinity") || rest.starts_with("-Infinity"))
        cause = "NaN or Infinity, which JSON does not allow,";
    else if (rest.starts_with('\''))
        cause = "a single quote instead of a double quote";
    else if (gap.starts_with(',') && (rest.starts_with('}') || rest.starts_with(']')))
        cause = "a trailing comma";
    else if (!error && gap.ends_with('\r'))
        cause = "a second value after a CR line ending (read the file with `format: jsonl`)";
    return sdk::join("it has ", cause, " at byte ", at);
}

}  // namespace mqb::formats
