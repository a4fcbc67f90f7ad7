// A decorator that edits or refuses single messages on their way to an output.
#pragma once

#include "core/call_pool.hpp"
#include "core/metadata_edit.hpp"
#include "core/publisher.hpp"

#include <functional>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

namespace mqb::core {

// Owns its output. Used by one route.
class screening_publisher : public publisher {
public:
    explicit screening_publisher(std::unique_ptr<publisher> output) : output_(std::move(output)) {}

    status connect(call& request) final { return output_->connect(request); }
    status send(send_call& request) final;
    status control(control_call& request) final { return output_->control(request); }
    void cancel(call& request) final;
    status close(call& request) override { return output_->close(request); }
    void listen(event_sink* sink) override { output_->listen(sink); }

protected:
    struct verdict {
        counted_block metadata = {};    // replaces that of the message, unless it is null
        std::string_view refusal = {};  // the reason, if the message is not passed on
        bool is_discarded = false;      // it is not passed on, and is settled
    };
    [[nodiscard]] virtual verdict screen(const message& outgoing) = 0;
    // The messages before this index pass unchanged, without a call of `screen`. If that is all of them, the send goes to the output
    // as it is, and this class does not track it.
    [[nodiscard]] virtual std::uint32_t first_to_screen(const message_list& /*outgoing*/) const { return 0; }
    virtual void on_outcome(const message& /*sent*/, const outcome& /*result*/) {}
    [[nodiscard]] bool has_pending_sends() const {
        return sends_.any([](const screened_send& inner) { return inner.upper != nullptr; });
    }
    void cancel_sends_with(const std::function<bool(const message&)>& is_named);

private:
    struct screened_send : send_call {
        screening_publisher* self = nullptr;
        send_call* upper = nullptr;
        std::vector<message> passed;
        std::vector<std::uint32_t> indexes;  // of each of them in `upper`
        std::vector<outcome> results;
        std::vector<counted_block> blocks;
    };
    screened_send& take(send_call& request);
    void finish(screened_send& inner);

    std::unique_ptr<publisher> output_;
    call_pool<screened_send> sends_;
};

}  // namespace mqb::core
