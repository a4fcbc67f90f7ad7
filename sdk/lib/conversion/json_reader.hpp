// Reads JSON payloads into a tree whose memory is reused. Numbers keep their text, and objects keep their order.
#pragma once

#include <mqb/sdk/json.hpp>

#include <memory>

namespace mqb::conversion {

// Threads: one at a time.
class json_reader {
public:
    static constexpr int max_depth = 1000;
    static constexpr std::size_t max_values = 1'000'000;

    json_reader();
    ~json_reader();

    // The result is valid until the next call. Throws sdk::rejected for invalid JSON, a repeated key or an exceeded limit.
    const sdk::json_value& read(std::string_view text);

private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace mqb::conversion
