// simple_endpoint: an endpoint made of functions of the application.
#pragma once

#include "core/registry.hpp"
#include "embedding/one_by_one.hpp"

#include <functional>
#include <memory>
#include <string>

namespace mqb::embedding {

// Each instance asks for functions of its own, with its options: JSON, valid against the schema, with its defaults. Their coroutines run on the
// bridge's threads, each on one at a time; a function that blocks keeps such a thread. One that throws has failed for now and is called
// again after a pause; on an input boost::asio's operation_aborted, as from a cancelled wait, has received nothing.
struct simple_functions {
    std::string schema = R"({"type": "object", "additionalProperties": false})";

    // As an output. One of both; several sends at a time where it says so.
    std::function<send_function(const std::string& options)> send = {};
    std::function<send_batch_function(const std::string& options)> send_batch = {};
    bool sends_side_by_side = false;  // else one send, of a batch, at a time
    bool keeps_order = false;         // send: one message at a time, in order
    bool answers = false;             // its outcomes have answers

    // As an input. One of both. A received message is acknowledged, given back (nack), rejected or answered by itself; a batch as a
    // whole: every verdict is ack, or nack when it is given back.
    std::function<receive_function(const std::string& options)> receive = {};
    std::function<receive_batch_function(const std::string& options)> receive_batch = {};
    bool acknowledges = true;  // false if the source never redelivers: its routes are at most once. Commit functions are still called.
};

// For bridge::add_endpoint.
[[nodiscard]] std::shared_ptr<core::endpoint_factory> simple_endpoint(simple_functions of);

}  // namespace mqb::embedding
