// A transport need not keep every payload, but one that it neither takes nor refuses stalls the route for ever.
#include "taker.hpp"

#include <algorithm>
#include <thread>

namespace mqb::conformance::cases {

namespace {

void require_outcome(stage& s, publisher& output, const std::string& payload, const std::string& what) {
    letter unusual = s.next_letter();
    unusual.payload = payload;
    const auto deadline = std::chrono::steady_clock::now() + s.q().patience;
    for (;; std::this_thread::sleep_for(100ms)) {
        const bool is_last_attempt = std::chrono::steady_clock::now() >= deadline;
        sending send = output.start_send({unusual});
        const std::int32_t outcome = output.finish(send, s.q().patience * 2)[0].result;
        const mqb_status status = send.op->status();
        if (status == MQB_DISCONNECTED) output.connect();
        if (outcome == MQB_DONE || outcome == MQB_REFUSED || status == MQB_REJECTED) return;
        require(!is_last_attempt && status != MQB_BAD_CONFIG, rules::final_outcome,
                what + " is neither delivered nor refused, so it would stall a route: send returned " + send.op->why());
    }
}

}  // namespace

void send_unusual(stage& s) {
    const bool tests_empty = !s.q().keeps_empty || !s.round_trips();
    if (!tests_empty && s.q().keeps_binary) skip("the round trips send these payloads");
    const taker all(s);
    if (s.round_trips() && s.q().consumer_first && !s.q().sends_wait_for_consumer) s.open_consumer();
    publisher& output = s.open_publisher();
    if (tests_empty) require_outcome(s, output, "", "an empty payload");
    if (s.q().keeps_binary) return;
    std::string every_byte(256, '\0');
    std::ranges::generate(every_byte, [next = 0]() mutable { return static_cast<char>(next++); });
    require_outcome(s, output, every_byte, "a binary payload");
}

}  // namespace mqb::conformance::cases
