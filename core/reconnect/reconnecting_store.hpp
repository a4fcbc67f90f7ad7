// reconnecting_store: sits on a store and keeps it connected.
#pragma once

#include "core/reconnect/reconnecting.hpp"
#include "core/store.hpp"

#include <list>

namespace mqb::core {

// An apply waits for a connection. One that fails is answered `retry`, with what outcomes it has, and is not repeated here: an entry
// without an outcome may have been carried out. Every such failure, a full store too, counts as a lost connection, so that the next
// apply waits for the back-off and the route shows the cause. Only an apply that waits can be cancelled, for the same reason.
class reconnecting_store final : public reconnecting<store> {
public:
    using reconnecting::reconnecting;
    status apply(store_call& c) override;
    [[nodiscard]] bool is_at_rest() const noexcept { return is_idle(); }

private:
    struct apply_op : store_call {
        reconnecting_store* self = nullptr;
        store_call* upper = nullptr;
        bool waits = true;
        bool cancelled = false;
    };
    status start(apply_op& op);
    status applied(apply_op& op, status answer);
    static void complete(apply_op& op, status answer);

    void start_waiting() override;
    void cancel_in_flight() override {}
    void answer_waiting() override;
    void cancel_started(call& c) override;

    std::list<apply_op> ops_;
};

}  // namespace mqb::core
