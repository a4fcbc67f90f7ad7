// Collects messages into objects, and confirms them when their object is stored.
#pragma once

#include "formats/naming/source_position.hpp"
#include "object_writer.hpp"
#include "support/ordered_publisher.hpp"
#include "written_ranges.hpp"

#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::object_store {

class publisher final : public support::ordered_publisher {
public:
    publisher(const sdk::context& made, const config& with);
    ~publisher() override { stop(); }
    static sdk::promises promise(const config& with);

    sdk::status send(sdk::send_call& call);

private:
    void open() override;
    void close() noexcept override;
    void interrupt() noexcept override { state_.is_interrupted = true; }
    void serve() override {}
    pollfd watched() override { return {-1, 0, 0}; }
    void try_permissions() override;
    bool publish(broker::ticket number, sdk::message_view message) override;
    void flush() override;

    struct open_object {
        object_text text;
        std::vector<broker::ticket> tickets;
        std::size_t held_bytes = 0;  // that the route counts for its messages
        std::optional<std::uint64_t> first_position;
        broker::clock::time_point opened_at = broker::clock::now();
    };
    using object_map = std::map<std::string, open_object, std::less<>>;  // by the start of their keys

    void set_prefix(sdk::message_view message);
    std::optional<formats::source_position> position_of(sdk::message_view message);
    bool is_stored(const formats::source_position& at, sdk::message_view message);
    void write(object_map::iterator object);
    void write_all();
    void complete_flushes() noexcept;

    config config_;
    const bool keeps_order_;
    const std::string route_tag_;  // keeps routes apart that read logs of the same name
    const std::chrono::milliseconds max_age_;
    const std::uint64_t max_bytes_, max_held_bytes_;
    aws::endpoint_state state_;
    std::unique_ptr<bucket> bucket_;
    object_writer writer_;
    broker::destination prefix_{host(), "key_prefix", config_.key_prefix};
    formats::position_reader positions_;
    std::map<std::string, written_ranges, std::less<>> partitions_;  // by the start of their keys
    object_map objects_;
    std::vector<sdk::operation<sdk::send_call>> flushes_;
    std::string stem_;  // the start of the key for the current message
    std::size_t held_bytes_ = 0;
    bool uses_positions_, has_reported_duplicate_ = false;
};

}  // namespace mqb::object_store
