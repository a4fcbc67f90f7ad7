// The interface of one direction of a format, such as XML to JSON.
#pragma once

#include <mqb/sdk/status.hpp>

#include <functional>
#include <string>
#include <string_view>

namespace mqb::conversion {

// Threads: one at a time. The result depends only on the payload and its types.
class converter {
public:
    virtual ~converter() = default;

    // Writes the converted payload to `result`, which is empty. Throws sdk::rejected for a payload that cannot be converted.
    virtual void convert(std::string_view payload, std::string& result) = 0;
    // Called before each `convert` with the notation of the payload's types, or an empty one. It is valid until `convert` returns.
    virtual void set_source_types(std::string_view) {}
    // The notation of the last result's types. It replaces that of the message, and an empty one removes it.
    virtual std::string_view result_types() const { return {}; }
    // Called after a large payload, also if it has failed. It must not change `result_types`.
    virtual void release_memory() {}

    // Logs a warning. A converter calls it only for the first case of each kind.
    std::function<void(const std::string&)> warn = [](const std::string&) {};
};

}  // namespace mqb::conversion
