#include "elements.hpp"

#include "json/path.hpp"
#include "types/notation.hpp"

#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::splitting {

std::vector<std::string_view> lines_of(std::string_view text) {
    std::vector<std::string_view> lines;
    text = base::without_byte_order_mark(text);
    const char line_end = text.find('\n') == std::string_view::npos ? '\r' : '\n';
    while (!text.empty()) {
        std::string_view line = text.substr(0, text.find(line_end));
        text.remove_prefix(std::min(text.size(), line.size() + 1));
        if (line.ends_with('\r')) line.remove_suffix(1);
        if (!line.empty()) lines.push_back(line);
    }
    return lines;
}

std::string element_types(std::string_view notation, std::string_view path) try {
    const types::field root = types::parse_passing_notation(notation, types::metadata_key);
    const types::field* array = &root;
    const auto is_mixed = [&] { return array != nullptr && array->type.form == types::encoding::mixed; };
    while (array != nullptr && !is_mixed() && !path.empty()) {
        const std::string_view name = path.substr(0, path.find('.'));
        path.remove_prefix(std::min(name.size() + 1, path.size()));
        array = array->type.is_repeated() ? &array->children.back() : array->find(name);
    }
    if (is_mixed()) return types::notation_of(*array);
    if (array == nullptr || array->type.kind != types::type_kind::list) return {};
    const types::field& element = array->children.back();
    return element.type == types::value_type{} ? std::string() : types::notation_of(element);
} catch (const types::type_error&) { return std::string(notation); }

array_reader::array_reader(std::string path)
    : path_(std::move(path)), pointer_(path_.empty() ? "" : "/"),
      document_({.rules = base::json_rules::forwarding,
                 .levels = path_.empty() ? 1 : static_cast<std::uint32_t>(std::ranges::count(path_, '.') + 2),
                 .prefers_first_key = true}) {
    for (const char c : path_) pointer_ += c == '.' ? "/" : c == '/' ? "~1" : c == '~' ? "~0" : std::string(1, c);
}

std::string array_reader::read(std::string_view json, std::vector<std::string_view>& elements) try {
    elements.clear();
    const json::node array = value_at(document_.read(json), pointer_);
    if (!array.is_array()) return path_.empty() ? "the payload is not a JSON array" : "the payload has no array at \"" + path_ + '"';
    try {
        elements.reserve(array.size());
    } catch (const std::bad_alloc&) { json::rethrow_lack_of_memory(json.size()); }
    for (auto element = array.begin(); element != array.end(); ++element) elements.push_back(element.raw());
    document_.clear();
    return {};
} catch (const sdk::failure& error) { return error.what(); }

}  // namespace mqb::splitting
