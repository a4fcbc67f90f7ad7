// The base of requests that consist of several messages. Such a request is answered when all of them are settled.
#pragma once

#include "server/service.hpp"

namespace mqb::http {

class itemized_request : public exchange {
public:
    bool is_paused() const noexcept override { return !is_finished() && (is_deferred_ || is_backlogged_); }
    bool work() override;
    void forget(std::uint64_t index) noexcept override;
    std::vector<sdk::message_id> unsettled_ids() const override;

protected:
    // Replaces the metadata of `message_` with what all items share.
    itemized_request(setup request, const request_head& head, std::string_view format_name, item_format default_reply_format);

    // Queues what is available, and may finish the request. True after the last item.
    virtual bool queue_items() = 0;
    virtual std::size_t held_bytes() const noexcept = 0;
    virtual response summary() const;
    void release_memory() noexcept override { replies_.clear(); }

    void advance();
    // Calls advance() after the other requests have had a turn.
    void defer();
    // Finishes the request and returns false if the route cannot take more messages.
    bool ensure_room();
    void enqueue(net::incoming message);
    // True if no item may be queued now. advance() is then called when one may.
    bool waits_for_route();
    std::uint64_t item_count() const noexcept { return count_; }

private:
    struct unsettled_item {
        sdk::message_id id;
        std::size_t bytes;
    };
    static constexpr std::size_t bytes_per_reply = 8;

    void add_outcome(std::uint64_t index, outcome result) override;
    bool is_waiting_for_route() const noexcept override { return !unsettled_.empty(); }
    void append_reply(std::string& to, std::string_view reply) const;

    const item_format reply_format_;
    bool is_deferred_ = false, is_backlogged_ = false, awaits_queue_ = false, has_all_items_ = false;
    std::uint64_t count_ = 0, rejected_ = 0;
    std::unordered_map<std::uint64_t, unsettled_item> unsettled_;  // by index
    std::map<std::uint64_t, std::string> replies_;
    std::size_t unsettled_bytes_ = 0, reply_bytes_ = 0;
};

}  // namespace mqb::http
