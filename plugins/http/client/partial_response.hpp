// Recognizes a response that has a success status although the server has dropped a part of the request.
#pragma once

#include <string_view>

namespace mqb::http {

// `start` is the start of a JSON body. It knows the bulk API of search servers, and OTLP's partial success.
inline bool admits_dropped_items(std::string_view start) noexcept {
    const auto value_behind = [start](std::string_view name) {
        const std::size_t colon = start.find(':', start.find(name));
        const std::size_t value = start.find_first_not_of(": \"", colon);
        return value == start.npos ? std::string_view() : start.substr(value);
    };
    if (value_behind(R"("errors")").starts_with("true")) return true;
    if (value_behind(R"("partialSuccess")").empty()) return false;
    return value_behind(R"("rejected)").find_first_of("123456789") == 0;
}

}  // namespace mqb::http
