#include "host/state/replay_claim.hpp"

#include "host/state/letter_transaction.hpp"

#include <random>
#include <utility>

namespace mqb::state {

namespace {

// By this name a process recognises its claim after a write whose outcome it did not learn.
const std::string& claimant_name() {
    static const std::string name = std::to_string(std::random_device{}()) + '-' + std::to_string(std::random_device{}());
    return name;
}

core::failure claimed_elsewhere(const std::string& route) {
    return {core::status::bad_config, "another process is replaying the dead letters of route \"" + route +
                                          "\"; try again when it has finished, or after 30 s if it was killed"};
}

}  // namespace

replay_claim::replay_claim(std::shared_ptr<state_server> server, std::string route, std::chrono::seconds interval)
    : server_(std::move(server)), route_(std::move(route)), interval_(interval) {
    thread_.post([this] { renew_until_released(); });
}

replay_claim::~replay_claim() {
    const std::lock_guard lock{mutex_};
    is_released_ = true;
    released_.notify_one();
}

core::result<void> replay_claim::hold() {
    const std::lock_guard lock{mutex_};
    if (std::chrono::steady_clock::now() < trusted_until_) return {};
    return write_entry();
}

core::result<void> replay_claim::write_entry() {
    const auto start = std::chrono::steady_clock::now();
    const auto found = server_->get(letter_layout::claims, route_);
    if (!found) return found.error();
    server_operation claim{server_verb::put, letter_layout::claims, route_, claimant_name(), core::store_condition::if_absent};
    claim.expiry_ns = static_cast<std::uint64_t>(std::chrono::nanoseconds{6 * interval_}.count());
    if (const std::optional<server_entry>& current = *found) {
        if (current->value != claimant_name()) return claimed_elsewhere(route_);
        claim.condition = core::store_condition::if_version;
        claim.version = current->version;
    }
    const auto reply = server_->transact({claim});
    if (!reply) return reply.error();
    if (!reply->is_committed) return claimed_elsewhere(route_);
    version_ = reply->outcomes.front().version;
    trusted_until_ = start + 2 * interval_;
    return {};
}

void replay_claim::renew_until_released() {
    std::unique_lock lock{mutex_};
    while (!released_.wait_for(lock, interval_, [this] { return is_released_; }))
        if (version_ != 0) (void)write_entry();  // hold() reports a lasting failure
    if (version_ == 0) return;
    const server_operation release{server_verb::remove, letter_layout::claims, route_, "", core::store_condition::if_version, version_};
    (void)server_->transact({release});  // otherwise it expires
}

}  // namespace mqb::state
