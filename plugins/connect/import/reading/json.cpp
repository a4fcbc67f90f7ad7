// Parses JSON into the document tree.
#include <algorithm>
#include <array>
#include <charconv>

#include <boost/json/parser.hpp>
#include <boost/json/serialize.hpp>

#include "document.hpp"

namespace mqb::connect_import {
namespace {

std::string scalar_text(const boost::json::value& value) {
    if (value.is_string()) return std::string(value.get_string());
    if (!value.is_double()) return boost::json::serialize(value);
    std::array<char, 32> digits{};
    const std::string text(digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), value.get_double()).ptr);
    return text.find_first_of(".e") == std::string::npos ? text + ".0" : text;
}

node tree_of_json(const std::string& file, const boost::json::value& value) {
    if (value.is_primitive()) return scalar_text(value);
    if (value.is_array()) {
        node list = node::list();
        for (const auto& item : value.get_array()) list.append(tree_of_json(file, item));
        return list;
    }
    if (value.get_object().size() > max_properties) throw bad_file(file + ": has more than 2,000 keys in one object");
    node map;
    for (const auto& member : value.get_object())
        if (!member.value().is_null()) map[member.key()] = tree_of_json(file, member.value());
    return map;
}

}  // namespace

definitions read_json(const std::string& file, std::string_view text) {
    boost::json::parse_options options;
    options.allow_comments = true;
    options.allow_trailing_commas = true;
    boost::json::parser parser({}, options);
    boost::system::error_code error;
    const auto length = parser.write(text, error);
    if (error) {
        const auto line = std::ranges::count(text.substr(0, length), '\n') + 1;
        throw bad_file(file + ":" + std::to_string(line) + ": is not valid JSON: " + error.message());
    }
    definitions result;
    read_document(file, tree_of_json(file, parser.release()), result);
    return result;
}

}  // namespace mqb::connect_import
