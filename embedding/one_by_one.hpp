// one_by_one: batches for endpoints that send, receive and commit one message at a time. As coroutines over functions.
#pragma once

#include "embedding/consumer.hpp"
#include "embedding/message.hpp"
#include "embedding/publisher.hpp"

#include <boost/asio/awaitable.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

namespace mqb::embedding {

// A function that throws has failed for now.
using send_function = std::function<boost::asio::awaitable<sent>(message one)>;
using send_batch_function = std::function<boost::asio::awaitable<std::vector<sent>>(std::vector<message> all)>;
using commit_function = std::function<boost::asio::awaitable<void>(verdict what)>;
using batch_commit_function = std::function<boost::asio::awaitable<void>(std::vector<verdict> all)>;

struct received_one {
    message what;
    commit_function commit;
    bool is_end = false;  // there is no message, and none will come
};
struct received_many {
    std::vector<message> messages;  // none: nothing is there now
    batch_commit_function commit;   // a verdict for each message, once
    bool is_end = false;            // nothing is there, and nothing will come
};
using receive_function = std::function<boost::asio::awaitable<received_one>()>;
using receive_batch_function = std::function<boost::asio::awaitable<received_many>(std::size_t most)>;

inline constexpr std::size_t most_sends_at_once = 128;
enum class send_order : std::uint8_t { any, kept };

// Calls `send` for each message, up to 128 at a time; with send_order::kept one at a time, and none after one that is not done or refused,
// so that nothing overtakes it. The outcomes are in the order of the messages. Calls run on the executor of the coroutine.
[[nodiscard]] boost::asio::awaitable<std::vector<sent>> send_batch_helper(send_function send, std::vector<message> all,
                                                                          send_order order = send_order::any);
// One receive as a batch.
[[nodiscard]] boost::asio::awaitable<received_many> receive_batch_helper(receive_function receive);
// A commit of a batch of one, for its message; and the other way round: of more than one message each gets its call, in order.
[[nodiscard]] commit_function into_commit_func(batch_commit_function of_batch);
[[nodiscard]] batch_commit_function into_batch_commit_func(commit_function of_one);

}  // namespace mqb::embedding
