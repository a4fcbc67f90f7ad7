// Extracts from a message what the windows need.
#pragma once

#include "config.hpp"
#include "window_table.hpp"

#include "json/path.hpp"

#include <random>

namespace mqb::windowing {

// Threads: one.
class event_reader {
public:
    event_reader(const sdk::host_ref& host, const config& settings, const layout& shape) : host_(host), config_(settings), layout_(shape) {}

    // The event is valid until the next call. Throws sdk::failure for a message that is not a valid event.
    const event& read(const mqb_message& message, std::int64_t wall_ms);

private:
    std::string_view find(const mqb_message& message, std::string_view path);
    std::string_view render(std::string_view option, const sdk::name_field& text, const mqb_message& message);
    event_time read_time(const mqb_message& message, std::int64_t wall_ms);
    void read_group(const mqb_message& message);
    std::uint64_t fingerprint(const mqb_message& message);
    std::uint64_t identity(const mqb_message& message);

    const sdk::host_ref host_;
    const config& config_;
    const layout& layout_;
    json::document json_;
    json::node root_;  // absent until a field of this message is needed
    std::string rendered_;
    event event_;
    std::mt19937_64 random_{std::random_device{}()};
};

}  // namespace mqb::windowing
