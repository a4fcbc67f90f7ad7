// The cache middleware on an output.
#pragma once

#include "processor.hpp"

#include <mqb/sdk/middleware.hpp>

namespace mqb::cache {

// One send runs at a time. Each of its slices is processed and then sent, and the first slice with an unfinished message ends it.
// Threads: as a middleware.
class publisher : public sdk::publisher_middleware {
public:
    publisher(const sdk::context& context, const config& settings);

    static void promise(const config& /*settings*/, sdk::promises& inner) {
        inner.clear(MQB_CONCURRENT | MQB_ORDERED_RETRY | MQB_TRANSACTIONAL);
    }

    sdk::status send(sdk::send_call& call);
    void cancel(std::uint64_t operation);

private:
    void wake();
    sdk::status advance();
    void remove_finished_items();
    void start_send();
    void finish_send(sdk::status result);

    processor processor_;
    sdk::send_call call_;
    sdk::operation<sdk::send_call> pending_;
    bool is_cancelled_ = false;
    std::uint32_t next_ = 0;  // the first message of call_ that is in no slice
    sdk::status inner_status_ = sdk::status::done;

    sdk::outgoing<mqb_send> inner_send_;
    std::vector<item> items_;
    std::vector<mqb_message> messages_;
    std::vector<mqb_outcome> outcomes_;
};

}  // namespace mqb::cache
