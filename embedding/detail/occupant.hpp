// occupant: something that runs on an engine's threads under a name: when it has to be over, and who waits for that. Private.
#pragma once

#include "embedding/detail/channel_use.hpp"

#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

namespace mqb::embedding {

class engine;

// Any thread. join: none of the engine's.
class occupant {
public:
    using clock = std::chrono::steady_clock;
    // What it may need itself to notice that its time is over.
    static constexpr std::chrono::seconds grace{1};

    occupant(std::string name, std::chrono::milliseconds shutdown_timeout, channel_use channels, std::weak_ptr<engine> in)
        : engine_(std::move(in)), name_(std::move(name)), shutdown_timeout_(shutdown_timeout), channels_(std::move(channels)) {}
    virtual ~occupant() = default;
    occupant(const occupant&) = delete;
    occupant& operator=(const occupant&) = delete;

    [[nodiscard]] const std::string& name() const noexcept { return name_; }
    [[nodiscard]] const channel_use& channels() const noexcept { return channels_; }
    // Null once the bridge is gone.
    [[nodiscard]] std::shared_ptr<engine> owner() const noexcept { return engine_.lock(); }
    [[nodiscard]] virtual bool has_own_handler() const noexcept { return false; }
    // Asks for its end, once; from then on there is a limit.
    void stop();
    void join() const;
    [[nodiscard]] bool join_for(std::chrono::milliseconds most) const;
    [[nodiscard]] bool has_ended() const;
    // Nobody holds it any more: it is forgotten when it has ended.
    void let_go();

    // For the engine.
    [[nodiscard]] clock::time_point limit() const;
    // The limit is over: it counts as ended, with what is left of it inside a plugin.
    void give_up();
    void set_blocked(const std::string& cause);
    [[nodiscard]] bool is_held() const;
    [[nodiscard]] bool is_given_up() const;

protected:
    // Without the lock.
    virtual void begin_stop() = 0;
    virtual void abandon(const std::string& cause) = 0;
    virtual void tell_blocked(const std::string& cause) = 0;
    // Once, from its own side.
    void end(bool is_left_behind);

    mutable std::mutex mutex_;
    std::weak_ptr<engine> engine_;

private:
    const std::string name_;
    const std::chrono::milliseconds shutdown_timeout_;
    const channel_use channels_;
    mutable std::condition_variable changed_;
    std::string blocked_;  // "blocked in PLUGIN.FUNCTION"
    clock::time_point limit_ = clock::time_point::max();
    bool is_stopped_ = false;
    bool has_ended_ = false;
    bool is_given_up_ = false;
    bool is_held_ = true;
};

}  // namespace mqb::embedding
