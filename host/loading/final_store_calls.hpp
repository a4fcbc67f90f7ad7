// Keeps a stopping route waiting while a step on its input calls a store, because the step acknowledges messages afterwards.
#pragma once

#include "core/chain_links.hpp"
#include "host/loading/lent_children.hpp"

#include <algorithm>

namespace mqb::loading {

// Threads: the route's side. The links and the children outlive it.
class final_store_calls final : public core::holding {
public:
    static bool is_needed_for(const lent_children& children) {
        const auto is_inner_input = [](const lent_child& child) { return child.path.empty() && child.what->kind() == MQB_SIDE_CONSUMER; };
        return std::ranges::any_of(children.all(), is_inner_input) && std::ranges::any_of(children.all(), is_store);
    }

    final_store_calls(core::chain_links& links, const lent_children& children) : links_(links), children_(children) { links_.add(*this); }
    final_store_calls(const final_store_calls&) = delete;
    final_store_calls& operator=(const final_store_calls&) = delete;
    ~final_store_calls() { links_.remove(*this); }

    // A stop does not wait for a store's connection. A call that has reached its store ignores the cancel.
    void cancel_waits() const {
        for (const lent_child& child : children_.all())
            if (is_stopping_ && is_store(child)) child.what->cancel_all();
    }

    [[nodiscard]] bool has_messages() const override { return false; }
    [[nodiscard]] std::size_t settling() const override {
        const auto is_busy_store = [](const lent_child& child) { return is_store(child) && !child.what->is_idle(); };
        return is_stopping_ && std::ranges::any_of(children_.all(), is_busy_store) ? 1 : 0;
    }
    void give_back() override {
        is_stopping_ = true;
        cancel_waits();
    }
    void give_up() override { is_stopping_ = false; }  // closing the step ends its calls

private:
    static bool is_store(const lent_child& child) noexcept { return child.what->kind() == 0; }

    core::chain_links& links_;
    const lent_children& children_;
    bool is_stopping_ = false;
};

}  // namespace mqb::loading
