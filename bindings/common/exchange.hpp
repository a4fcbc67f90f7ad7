// Hands packets to the runtime and waits for the results of jobs. No thread of the bridge ever runs or waits for the runtime's code.
#pragma once

#include "bindings/common/packet.hpp"

#include <boost/asio/awaitable.hpp>

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>

namespace mqb::bindings {

// Any thread.
class exchange : public std::enable_shared_from_this<exchange> {
public:
    // A result that arrives after its job is gone is dropped.
    class job {
    public:
        job(std::shared_ptr<exchange> with, packet request);
        job(const job&) = delete;
        ~job();
        // On a strand. Empty if the time is over or the coroutine is cancelled; it can then be awaited again.
        boost::asio::awaitable<std::optional<packet>> result(std::chrono::seconds timeout = std::chrono::hours(24 * 365 * 100));

    private:
        friend class exchange;
        const std::shared_ptr<exchange> with_;
        std::uint64_t id_ = 0;
        std::optional<packet> result_;
        std::function<void()> wake_;
    };

    // `deliver` must not block.
    explicit exchange(std::function<void(packet)> deliver) : deliver_(std::move(deliver)) {}

    void notify(packet what);
    void finish(packet result);
    // From now on nothing is delivered, and every job has the result {"closed": true, "error": …}.
    void close();

private:
    std::mutex mutex_;
    std::function<void(packet)> deliver_;
    std::map<std::uint64_t, job*> jobs_;
    std::uint64_t last_id_ = 0;
};

}  // namespace mqb::bindings
