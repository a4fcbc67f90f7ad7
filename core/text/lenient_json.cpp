#include "core/text/lenient_json.hpp"

#include <boost/json/parse.hpp>

namespace mqb::core::lenient {

boost::json::value parse(std::string_view json) {
    boost::json::parse_options options;
    options.allow_invalid_utf8 = true;
    boost::system::error_code invalid;
    return boost::json::parse(json, invalid, {}, options);
}

const boost::json::value& member(const boost::json::value& object, std::string_view key) {
    static const boost::json::value absent;
    const boost::json::value* const found = object.is_object() ? object.get_object().if_contains(key) : nullptr;
    return found != nullptr ? *found : absent;
}

const boost::json::array& items(const boost::json::value& object, std::string_view key) {
    static const boost::json::array absent;
    const boost::json::value& found = member(object, key);
    return found.is_array() ? found.get_array() : absent;
}

const boost::json::object& members(const boost::json::value& object, std::string_view key) {
    static const boost::json::object absent;
    const boost::json::value& found = member(object, key);
    return found.is_object() ? found.get_object() : absent;
}

std::vector<std::string> texts(const boost::json::value& object, std::string_view key) {
    std::vector<std::string> found;
    for (const boost::json::value& item : items(object, key))
        if (item.is_string()) found.emplace_back(item.get_string());
    return found;
}

std::string text(const boost::json::value& object, std::string_view key) {
    const boost::json::value& found = member(object, key);
    return found.is_string() ? std::string{found.get_string()} : std::string{};
}

std::uint64_t number(const boost::json::value& object, std::string_view key) {
    boost::system::error_code invalid;
    const auto found = member(object, key).to_number<std::uint64_t>(invalid);
    return invalid ? 0 : found;
}

}  // namespace mqb::core::lenient
