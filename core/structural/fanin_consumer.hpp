// Merges the batches of several inputs, which take turns.
#pragma once

#include "core/callbacks.hpp"
#include "core/chain_links.hpp"
#include "core/errand.hpp"
#include "core/structural/fanin_input.hpp"

#include <map>

namespace mqb::core {

// Invariants:
// - A settle completes at once. The input's ledger records it later, and the end of the route waits for that through `holding`.
// - A pending receive completes only in a turn, which comes by mail.
// - A drain ends only if each input was found empty during the same receive.
// - A paused route takes every batch that was read ahead, and a stopping route those that might not be redelivered. Neither starts a read.
// - Other unread batches are freed last, because that also returns the unsettled messages before them in their lanes.
// Used by one route.
class fanin_consumer final : public consumer, private holding, private pausing, private event_relay {
public:
    explicit fanin_consumer(instance_context context);
    ~fanin_consumer() override;

    // Before the first call. The source keeps itself connected.
    void add(std::string path, std::unique_ptr<consumer> source, const promises& promised);

    status connect(call& request) override { return connect_all(request).start_for(request); }
    status receive(receive_call& request) override;
    status settle(settle_call& request) override;
    void free_batch(void* batch) override;
    status control(control_call& request) override;
    void cancel(call& request) override;
    status close(call& request) override { return close_all(request).start_for(request); }
    void listen(event_sink* sink) override { above_ = sink; }

private:
    status poll_inputs(receive_call& request);
    status take_remaining(receive_call& request);
    void count_read_ahead();
    status next_batch(receive_call& request);
    void take_turn();
    errand connect_all(call& request);
    errand control_all(control_call& request);
    errand close_all(call& request);

    bool has_messages() const override { return false; }
    std::size_t settling() const override;
    bool would_lose() const override;
    void end_pauses() override;
    void give_back() override;
    void give_up() override;
    void on_state(bool connected, std::string_view cause) override;

    const instance_context context_;
    chain_links* const route_links_;  // null inside another endpoint
    std::vector<std::unique_ptr<fanin_input>> inputs_;
    std::map<const call*, cancellation> errands_;  // pending connects and controls
    std::vector<settle_entry> entries_;
    posted_callback turn_{context_.box, [this] { take_turn(); }};
    receive_call* upper_ = nullptr;  // the pending receive
    std::uint64_t round_ = 0;        // counts the receives
    std::size_t next_ = 0;           // the input whose turn it is
    std::size_t read_ahead_ = 0;     // its share of batches_read_ahead
    bool is_cancelled_ = false;
    bool is_announcing_stop_ = false;  // a listener may still accept messages
    bool is_hurrying_ = false;
    bool is_stopped_ = false;
};

}  // namespace mqb::core
