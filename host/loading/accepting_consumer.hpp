// Accepts the settles of a middleware plugin at once, even if the plugin completes them later. A middleware above it relies on that.
#pragma once

#include "core/chain_links.hpp"
#include "core/consumer.hpp"
#include "core/logger.hpp"
#include "core/owned_message.hpp"
#include "core/registry.hpp"

#include <deque>
#include <memory>
#include <string>
#include <vector>

namespace mqb::loading {

// A batch is freed, and the plugin closed, only when their settles have ended. Threads: the route's side.
class accepting_consumer final : public core::consumer, public core::holding {
public:
    accepting_consumer(std::unique_ptr<core::consumer> plugin, const core::instance_context& context);

    core::status connect(core::call& request) override { return plugin_->connect(request); }
    core::status receive(core::receive_call& request) override { return plugin_->receive(request); }
    core::status settle(core::settle_call& request) override;
    void free_batch(void* batch) override;
    void lanes_done(std::uint64_t token) override { plugin_->lanes_done(token); }
    void lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns) override {
        plugin_->lanes_ending(lanes, deadline_ns);
    }
    core::status control(core::control_call& request) override { return plugin_->control(request); }
    void cancel(core::call& request) override { plugin_->cancel(request); }
    core::status close(core::call& request) override;
    void listen(core::event_sink* sink) override { plugin_->listen(sink); }

    [[nodiscard]] bool has_messages() const override { return false; }
    [[nodiscard]] std::size_t settling() const override { return pending_; }
    void give_back() override {}
    void give_up() override;

private:
    // A settle that owns all that it points to.
    struct settle_copy : core::settle_call {
        enum class stage : std::uint8_t { unused, starting, pending };

        void assign(const core::settle_call& original);
        void release() noexcept;

        accepting_consumer* owner = nullptr;
        stage now = stage::unused;
        bool frees_batch = false;  // the caller has freed the batch meanwhile
        std::vector<core::settle_entry> own_entries;
        std::vector<core::outcome> own_outcomes;
        std::deque<std::string> reasons;
        std::deque<core::owned_message> replies;
    };

    [[nodiscard]] settle_copy& copy_of(const core::settle_call& original);
    void on_settled(settle_copy& copy, core::status answer) noexcept;

    core::logger& log_;
    std::string route_;
    std::string path_;
    std::vector<std::unique_ptr<settle_copy>> copies_;
    std::size_t pending_ = 0;
    core::call* closing_ = nullptr;  // waits for the pending settles
    std::unique_ptr<core::consumer> plugin_;
    core::chain_member<core::holding> membership_;
};

}  // namespace mqb::loading
