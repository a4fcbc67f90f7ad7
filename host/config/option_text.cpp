#include "host/config/option_text.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace mqb::config {

std::string member_text(const boost::json::value& parent, std::string_view key) {
    const boost::json::value* const value = parent.is_object() ? parent.get_object().if_contains(key) : nullptr;
    if (value == nullptr || value->is_null()) return {};
    return value->is_string() ? std::string{value->get_string()} : boost::json::serialize(*value);
}

std::string option_text(std::string_view config, std::string_view key) {
    boost::system::error_code invalid;
    return member_text(boost::json::parse(config, invalid), key);
}

}  // namespace mqb::config
