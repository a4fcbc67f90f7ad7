// One bridge, controlled by packets. Each binding is a small adapter from its runtime to this class.
#pragma once

#include "bindings/common/exchange.hpp"
#include "embedding/bridge.hpp"

#include <map>
#include <memory>
#include <optional>
#include <shared_mutex>
#include <string>

namespace mqb::bindings {

// Threads: one call at a time. Errors are thrown, with a text for people.
class session {
public:
    // `deliver` gets the header as JSON. It is called on any thread and must not block.
    using receiver = std::function<void(std::string header, std::vector<core::owned_message> messages)>;
    session(std::string_view options_json, receiver deliver);
    session(const session&) = delete;
    // Fails all jobs, stops all routes and waits for them.
    ~session();

    // Returns at once, with JSON. An operation that can wait is answered later, by a packet with its `request` number.
    std::string send(std::string_view header_json, std::vector<core::owned_message> messages);

private:
    class handle;
    void log(core::log_level level, std::string_view route, std::string_view text);

    std::shared_ptr<exchange> exchange_;
    std::shared_mutex opening_;  // held by handles while they use the bridge
    core::log_level lowest_level_ = core::log_level::info;
    bool requests_dialect_ = false;
    std::optional<embedding::bridge> bridge_;
    std::map<std::uint64_t, std::unique_ptr<handle>> handles_;
};

}  // namespace mqb::bindings
