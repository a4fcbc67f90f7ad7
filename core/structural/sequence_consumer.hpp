// sequence_consumer: reads one input to its end, then the next one.
#pragma once

#include "core/callbacks.hpp"
#include "core/consumer.hpp"
#include "core/mailbox.hpp"
#include "core/stateful/attachments.hpp"
#include "core/structural/phase_cursor.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

namespace mqb::core {

// Used by one route. An input is read with drain, but the last one, which is read as the route asks. It is left when it has said END while
// nothing that it gave was unsettled: what is given back comes again before. So all that is settled and freed is of the one that is read.
class sequence_consumer final : public consumer {
public:
    // first: the one to begin with; those before it are not connected. The inputs keep themselves connected.
    // kept: a store that knows the first one instead.
    sequence_consumer(std::vector<std::unique_ptr<consumer>> phases, std::size_t first, phase_cursor cursor, mailbox& box,
                      attachments kept = {});
    ~sequence_consumer() override = default;

    status connect(call& c) override;
    status receive(receive_call& c) override;
    status settle(settle_call& c) override { return now().settle(c); }
    void free_batch(void* batch) override;
    void lanes_done(std::uint64_t token) override { now().lanes_done(token); }
    status control(control_call& c) override { return now().control(c); }
    void cancel(call& c) override;
    status close(call& c) override;
    void listen(event_sink* sink) override;
    // The observer gets the number of the input that each batch is from.
    void observe_batches(std::function<void(std::size_t)> observer) { on_batch_ = std::move(observer); }

private:
    struct asking : receive_call {
        sequence_consumer* self = nullptr;
    };
    [[nodiscard]] consumer& now() noexcept { return *phases_[at_]; }
    [[nodiscard]] bool is_last() const noexcept { return at_ + 1 == phases_.size(); }
    // Until there is an answer, or what is asked takes its time.
    status ask();
    // What the input has said. pending: it waits until all is settled; retry with `goes_on`: it is to be asked, or the next one.
    status heard(status answer, bool& goes_on);
    errand connect_all(call& c);
    errand close_all(call& c);
    errand go_to_next();
    void take_turn();
    void finish(status answer);

    const std::vector<std::unique_ptr<consumer>> phases_;
    std::size_t at_;
    const phase_cursor cursor_;
    mailbox& box_;
    attachments kept_;
    cancellation errand_;  // of connect, and of a receive while it writes to the store
    call* connecting_ = nullptr;
    posted_callback turn_{box_, [this] { take_turn(); }};
    asking asked_;
    receive_call* upper_ = nullptr;  // of the receive that is open
    bool is_asked_ = false;          // the input has it
    bool is_cancelled_ = false;
    bool was_settled_ = false;  // when it was asked, nothing that it had given was unsettled
    std::uint64_t open_ = 0;    // batches that it gave and that are not freed
    call* closing_ = nullptr;
    std::function<void(std::size_t)> on_batch_;
};

}  // namespace mqb::core
