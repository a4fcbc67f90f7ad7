// publisher: an output that an application sends to without a route.
#pragma once

#include "core/call.hpp"
#include "embedding/message.hpp"

#include <boost/asio/awaitable.hpp>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace mqb::embedding {

class endpoint_slot;

// What became of one message.
struct sent {
    core::send_result result = core::send_result::unsent;
    core::became became = core::became::delivered;  // of one that is done
    std::string text = {};                          // why it is not, for people: "not connected: …"
    std::optional<message> answer = {};             // of an output that answers

    [[nodiscard]] bool is_done() const noexcept { return result == core::send_result::done; }
};

// Every function: any thread; those that wait, and the destructor: none of the bridge's. Keeps itself connected: a send waits for the
// connection, no longer than its timeout. What is not done then was not sent, or may have arrived (uncertain); the text says what is wrong
// with the connection. Nothing is sent twice by itself. May outlive its bridge, and is closed then. Sends of one thread arrive in their order
// where the output keeps an order. After a failure, such as a missing table, a later send opens the output again.
class publisher {
public:
    publisher(std::shared_ptr<endpoint_slot> what, std::chrono::milliseconds timeout) noexcept;
    publisher(publisher&&) noexcept;
    publisher& operator=(publisher&&) noexcept;
    // close.
    ~publisher();

    // One outcome for each message, in their order.
    [[nodiscard]] std::vector<sent> send_batch(std::vector<message> messages);
    [[nodiscard]] std::vector<sent> send_batch(std::vector<message> messages, std::chrono::milliseconds timeout);
    [[nodiscard]] sent send(message one);
    // The same from a coroutine of any executor. Without a timeout: its cancellation cancels the send, which still ends with its outcomes. The
    // publisher has to live until then.
    [[nodiscard]] boost::asio::awaitable<std::vector<sent>> async_send_batch(std::vector<message> messages);

    [[nodiscard]] bool is_connected() const;
    // Finishes what is in flight and what the output holds back within the shutdown timeout, and waits for that. Later sends are unsent.
    void close();

private:
    std::shared_ptr<endpoint_slot> what_;
    std::chrono::milliseconds timeout_;
};

}  // namespace mqb::embedding
