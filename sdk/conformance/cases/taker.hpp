// A consumer that settles every message, for a transport whose sends wait for one.
#pragma once

#include "../catalog.hpp"

namespace mqb::conformance::cases {

class taker {
public:
    explicit taker(stage& s) {
        if (!s.q().sends_wait_for_consumer || !s.has_consumer()) return;
        consumer& c = s.open_consumer();
        thread_ = std::thread([this, &c, &s] {
            this_thread_is_the_kits();
            try {
                while (!stop_) {
                    auto b = c.receive(50ms);
                    if (!b) continue;
                    c.settle_all(*b);
                    c.free_batch(*b);
                }
            } catch (...) { (void)s; }
        });
    }
    ~taker() {
        stop_ = true;
        if (thread_.joinable()) thread_.join();
    }

private:
    std::atomic<bool> stop_{false};
    std::thread thread_;
};

}  // namespace mqb::conformance::cases
