// Reads the JSON of plugins and configurations without failing: a member of the wrong type counts as absent.
#pragma once

#include <boost/json/value.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::core::lenient {

// Null if the text is not JSON.
[[nodiscard]] boost::json::value parse(std::string_view json);
[[nodiscard]] const boost::json::value& member(const boost::json::value& object, std::string_view key);
[[nodiscard]] const boost::json::array& items(const boost::json::value& object, std::string_view key);
[[nodiscard]] const boost::json::object& members(const boost::json::value& object, std::string_view key);
[[nodiscard]] std::vector<std::string> texts(const boost::json::value& object, std::string_view key);
[[nodiscard]] std::string text(const boost::json::value& object, std::string_view key);
[[nodiscard]] std::uint64_t number(const boost::json::value& object, std::string_view key);

}  // namespace mqb::core::lenient
