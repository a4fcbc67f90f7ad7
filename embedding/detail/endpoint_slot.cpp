#include "embedding/detail/endpoint_slot.hpp"

#include "embedding/detail/engine.hpp"

namespace mqb::embedding {

core::result<std::shared_ptr<endpoint_slot>> endpoint_slot::open(const std::shared_ptr<engine>& owner, factory create) {
    auto slot = std::make_shared<endpoint_slot>();
    slot->engine_ = owner;
    slot->create_ = std::move(create);
    if (const auto opened = slot->replace_endpoint(); !opened) return opened.error();
    return slot;
}

core::result<void> endpoint_slot::replace_endpoint() {
    const std::shared_ptr<engine> owner = engine_.lock();
    const auto stays_open = owner ? owner->delay_shutdown() : std::unique_lock<std::mutex>{};
    if (!stays_open) return core::failure{core::status::rejected, "the bridge is closing"};
    const std::shared_ptr<direct_endpoint> endpoint = create_(owner);
    if (const auto admitted = owner->admit({endpoint}); !admitted) return admitted.error();
    endpoint->start();
    endpoint_ = endpoint;
    return {};
}

std::shared_ptr<direct_endpoint> endpoint_slot::submit(const std::shared_ptr<request>& work) {
    // A retry loop without a delay must not flood the server with logins.
    constexpr std::chrono::seconds reopen_interval{1};
    std::unique_lock lock{mutex_};
    if (!is_closed_ && endpoint_->has_ended() && endpoint_->may_reopen() && occupant::clock::now() >= next_attempt_) {
        next_attempt_ = occupant::clock::now() + reopen_interval;
        (void)replace_endpoint();  // otherwise the failed endpoint responds with its error
    }
    std::shared_ptr<direct_endpoint> endpoint = endpoint_;
    lock.unlock();
    endpoint->submit(work);
    return endpoint;
}

std::shared_ptr<direct_endpoint> endpoint_slot::current() const {
    const std::lock_guard lock{mutex_};
    return endpoint_;
}

bool endpoint_slot::is_connected() const {
    const std::shared_ptr<direct_endpoint> endpoint = current();
    return endpoint->is_connected() && !endpoint->has_ended();
}

void endpoint_slot::close() {
    {
        const std::lock_guard lock{mutex_};
        is_closed_ = true;
    }
    const std::shared_ptr<direct_endpoint> endpoint = current();
    endpoint->stop();
    endpoint->join();
}

void endpoint_slot::let_go() { current()->let_go(); }

}  // namespace mqb::embedding
