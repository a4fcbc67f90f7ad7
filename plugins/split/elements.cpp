#include "elements.hpp"

#include <simdjson.h>

namespace mqb::splitting {

namespace {

namespace ondemand = simdjson::ondemand;

constexpr std::size_t max_kept_capacity = 1 << 20;

std::string_view without_byte_order_mark(std::string_view text) { return text.substr(text.starts_with("\xEF\xBB\xBF") ? 3 : 0); }

// simdjson ends an object too early if its first token is not a key. A stray `]` after it would then end the array.
bool is_malformed_object(std::string_view text) {
    if (!text.starts_with('{')) return false;
    if (!text.ends_with('}')) return true;
    const char first_token = text[text.find_first_not_of(" \t\r\n", 1)];
    return first_token != '"' && first_token != '}';
}

simdjson::error_code text_of(ondemand::value& element, std::string_view& text) {
    const simdjson::error_code error = simdjson::to_json_string(element).get(text);
    text = text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
    if (!error && is_malformed_object(text)) return simdjson::TAPE_ERROR;
    return error;
}

}  // namespace

std::vector<std::string_view> lines_of(std::string_view text) {
    std::vector<std::string_view> lines;
    text = without_byte_order_mark(text);
    const char line_end = text.find('\n') == std::string_view::npos ? '\r' : '\n';
    while (!text.empty()) {
        std::string_view line = text.substr(0, text.find(line_end));
        text.remove_prefix(std::min(text.size(), line.size() + 1));
        if (line.ends_with('\r')) line.remove_suffix(1);
        if (!line.empty()) lines.push_back(line);
    }
    return lines;
}

struct array_reader::parsers {
    ondemand::parser parser;
    std::string padded;
};

array_reader::array_reader(std::string path) : path_(std::move(path)), pointer_(path_.empty() ? "" : "/") {
    for (const char c : path_) pointer_ += c == '.' ? "/" : c == '/' ? "~1" : c == '~' ? "~0" : std::string(1, c);
}

array_reader::~array_reader() = default;

// Only the structure is checked: converting numbers would reject those that are too large for a machine type.
std::string array_reader::read(std::string_view json, std::vector<std::string_view>& elements) {
    json = without_byte_order_mark(json);
    if (!parsers_ || parsers_->padded.capacity() > std::max(max_kept_capacity, 4 * json.size())) parsers_ = std::make_unique<parsers>();
    std::string& padded = parsers_->padded;
    padded.assign(json).append(simdjson::SIMDJSON_PADDING, ' ');
    elements.clear();
    ondemand::document document;
    ondemand::array array;
    std::string_view whole;
    simdjson::error_code error = parsers_->parser.iterate(padded.data(), json.size(), padded.size()).get(document);
    if (!error) error = document.raw_json().get(whole);
    // A second value, as in JSON Lines, would be lost.
    if (!error && padded.find_first_not_of(" \t\r\n", static_cast<std::size_t>(whole.data() + whole.size() - padded.data())) != padded.npos)
        return "the payload has more text after its JSON value";
    if (!error)
        document.rewind(),
            error = pointer_.empty() ? document.get_array().get(array) : document.at_pointer(pointer_).get_array().get(array);
    if (!error)
        for (auto next : array) {
            ondemand::value element;
            std::string_view text;
            if ((error = next.get(element)) || (error = text_of(element, text))) break;
            elements.push_back(json.substr(static_cast<std::size_t>(text.data() - padded.data()), text.size()));
        }
    if (!error) return {};
    elements.clear();
    const bool is_missing = error == simdjson::INCORRECT_TYPE || error == simdjson::NO_SUCH_FIELD ||
                            error == simdjson::INDEX_OUT_OF_BOUNDS || error == simdjson::INVALID_JSON_POINTER ||
                            error == simdjson::SCALAR_DOCUMENT_AS_VALUE;
    if (!is_missing) return std::string("the payload is not valid JSON: ") + simdjson::error_message(error);
    return path_.empty() ? "the payload is not a JSON array" : "the payload has no array at \"" + path_ + '"';
}

}  // namespace mqb::splitting
