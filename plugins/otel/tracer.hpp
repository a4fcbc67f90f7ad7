// tracer: begins and ends the spans of one instance.
#pragma once

#include "exporter.hpp"

#include <mqb/sdk/context.hpp>
#include <mqb/sdk/metadata_writer.hpp>

#include <random>

namespace mqb::otel {

struct span {
    std::array<char, 16> trace{};
    std::array<char, 8> id{}, parent{};
    std::uint64_t began_ns = 0;
    bool is_open = false;            // it is sampled, and has not ended
    sdk::metadata_block metadata;    // of its message from here on
    sdk::metadata_block attributes;  // from the host
};

// Threads: one at a time.
class tracer {
public:
    tracer(const sdk::context& made, const config& with);
    ~tracer();

    bool is_active() const noexcept { return to_ != nullptr; }
    // As a child of the `traceparent` of the message, which then names this span.
    void begin(span& made, mqb_message& of);
    // The text of a failure is not exported: it may have secrets, or parts of the payload.
    void end(span& one, const mqb_message& of, std::string_view outcome);
    // Hands over those that have ended.
    void report();

private:
    const sdk::host_ref host_;
    const bool is_input_;
    const bool propagates_;
    const std::string route_, path_, name_ = (is_input_ ? "process " : "send ") + route_;
    std::string host_name_;
    sampler sampler_;
    std::shared_ptr<exporter> to_;
    std::mt19937_64 random_{std::uint64_t{std::random_device{}()} << 32 | std::random_device{}()};
    std::string ended_;
    std::int64_t count_ = 0;
};

}  // namespace mqb::otel
