// Concurrent HTTP requests for an endpoint's thread, which polls for their completion or waits for one.
#pragma once

#include "http_client/client.hpp"

#include <condition_variable>
#include <map>

namespace mqb::aws {

// Threads: one.
class transport {
public:
    class exchange final : public http_client::transfer {
    public:
        // `response` may be read only after this.
        bool is_done() const noexcept { return is_done_; }
        std::shared_ptr<const void> body_owner;
        std::size_t expected_bytes = 0;

    private:
        friend class transport;
        bool on_data(std::string_view data) override;
        void on_done() override;
        transport* owner_ = nullptr;
        std::atomic<bool> is_done_ = false;
    };

    // `is_interrupted` is set by another thread to end a wait, and must outlive this.
    transport(http_client::client_options options, std::atomic<bool>& is_interrupted);
    transport(const transport&) = delete;
    ~transport() { client_.close(); }

    void start(const std::shared_ptr<exchange>& one);
    // Throws disconnected if it is interrupted.
    void wait(const exchange& one);
    // Readable when an exchange has completed since the last rearm().
    pollfd watched() const noexcept { return {bell_.descriptor(), POLLIN, 0}; }
    void rearm() const noexcept { bell_.reset(); }

private:
    std::atomic<bool>& is_interrupted_;
    sdk::broker::doorbell bell_;
    std::mutex mutex_;
    std::condition_variable completed_;
    std::map<const exchange*, std::shared_ptr<exchange>> running_;
    http_client::client client_;
};

}  // namespace mqb::aws
