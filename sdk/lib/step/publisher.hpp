// Runs a step on an output, one send at a time. A message is done when its results are sent and its changes to the store are saved.
#pragma once

#include "step/runner.hpp"

#include <mqb/sdk/middleware.hpp>

#include <vector>

namespace mqb::step {

class publisher : public sdk::publisher_middleware {
public:
    publisher(const sdk::context& context, setup step);

    sdk::status send(sdk::send_call& call);
    void cancel(std::uint64_t operation);

private:
    enum class stage : std::uint8_t { processing, sending, saving };

    void wake();
    [[nodiscard]] sdk::status advance();
    [[nodiscard]] sdk::status process();
    void start_send();
    void finish_send(sdk::status outcome);
    void report_forwarded(const result& current, std::size_t first, std::size_t end);
    void report_effects();

    runner runner_;
    sdk::send_call call_;
    sdk::operation<sdk::send_call> pending_;
    stage stage_ = stage::processing;
    bool is_cancelled_ = false;
    std::uint32_t next_ = 0;                  // the first message of the call that is not processed
    sdk::status status_ = sdk::status::done;  // of the call so far

    std::vector<result> results_;  // of one run
    std::vector<mqb_message> messages_;
    std::vector<std::size_t> owners_;  // by message: its result
    std::vector<mqb_outcome> outcomes_;
    sdk::outgoing<mqb_send> inner_send_;
};

}  // namespace mqb::step
