// The endpoint `file_table`, which responds to each message with a row of a table file.
#pragma once

#include <condition_variable>
#include <thread>

#include <mqb/sdk/promises.hpp>
#include <mqb/sdk/publisher.hpp>

#include "table/shared_table.hpp"

namespace mqb::file::table {

// A send completes at once. A thread loads the table for the connect, and then watches its file.
class endpoint : public sdk::publisher {
public:
    endpoint(const sdk::context& context, config settings);
    ~endpoint();
    endpoint(const endpoint&) = delete;
    endpoint& operator=(const endpoint&) = delete;
    static sdk::promises promise(const config& /*settings*/) { return sdk::promises().responds().ordered().concurrent().idempotent(); }

    sdk::status connect(sdk::connect_call& call);
    void cancel(std::uint64_t operation);
    void send(sdk::send_call& call);

private:
    void stop_watching();
    void watch(sdk::operation<sdk::connect_call> connecting);
    // Returns whether the table is ready.
    bool finish_connect(sdk::operation<sdk::connect_call>& connecting, const shared_table::report& result);
    void announce(const shared_table::report& result);
    [[nodiscard]] std::string describe(std::string_view problem) const;
    // Sets `key_`. Returns why the message has none, or an empty text.
    std::string choose_key(sdk::message_view message);

    const config settings_;
    const std::shared_ptr<shared_table> table_;
    std::string key_, value_;

    std::mutex mutex_;
    std::condition_variable stopped_;
    std::atomic<bool> is_stopped_ = false;     // set under the mutex
    std::optional<std::uint64_t> connect_id_;  // of the pending connect; under the mutex
    std::string reported_problem_;             // only for the watcher
    std::thread watcher_;
};

}  // namespace mqb::file::table
