// The interface of one direction of a format, such as XML to JSON.
#pragma once

#include <mqb/sdk/status.hpp>

#include <functional>
#include <string>
#include <string_view>

namespace mqb::conversion {

// Threads: one at a time. The result depends only on the payload.
class converter {
public:
    virtual ~converter() = default;

    // Writes the converted payload to `result`, which is empty. Throws sdk::rejected for a payload that cannot be converted.
    virtual void convert(std::string_view payload, std::string& result) = 0;
    // Called after a large payload, also if it has failed.
    virtual void release_memory() {}

    // Logs a warning. A converter calls it only for the first case of each kind.
    std::function<void(const std::string&)> warn = [](const std::string&) {};
};

}  // namespace mqb::conversion
