// Reads a large JSON text that libprotobuf has accepted, with only one element of each array in memory at a time.
#pragma once

#include "protobuf_json/error.hpp"

#include <mqb/sdk/json.hpp>

#include <functional>

namespace mqb::protobuf_json {

// In the values that it returns, an array has no items, and its `text` is its offset. It does not validate the syntax.
// All functions throw unreadable_json.
class json_outline {
public:
    explicit json_outline(std::string_view text);

    [[nodiscard]] sdk::json_value root() const;
    void for_each_item(const sdk::json_value& array, const std::function<void(const sdk::json_value&)>& visit) const;

private:
    sdk::json_value take_value(std::string_view& rest) const;

    std::string text_;  // without white space or escaped quotes
};

}  // namespace mqb::protobuf_json
