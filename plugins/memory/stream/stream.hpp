// stream: the partitions of one topic, each a channel by itself. A partition is there while it has a reader or holds something.
#pragma once

#include "../channel/channel.hpp"

#include <map>

namespace mqb::memory {

// Threads: [any]. Its lock is taken before those of the channels, and nothing is completed under it.
class stream {
public:
    struct limits {
        std::uint32_t messages;  // of one partition
        std::uint64_t bytes;
        std::uint32_t partitions;
        std::uint64_t idle_ns;  // 0: for ever
    };
    // That of this topic in this process; whoever comes first decides its limits.
    static std::shared_ptr<stream> open(const std::string& topic, const limits& most);
    // Gives the handle's share up. One with nobody and nothing in it is forgotten. How many messages are left in it, if the share was the
    // last one.
    static std::uint64_t close(std::shared_ptr<stream>& share);

    stream(std::string topic, const limits& most) : topic_(std::move(topic)), most_(most) {}
    stream(const stream&) = delete;

    const limits& most() const noexcept { return most_; }

    // ---- senders ----
    void attach_sender();
    void detach_sender();
    // The partition of this id, there until `let_go`; null: there are as many as there may be.
    std::shared_ptr<channel> hold(std::string_view id);
    void let_go(std::string_view id);
    // Takes partitions out that hold nothing any more and have no reader.
    void tidy();

    // ---- readers ----
    std::shared_ptr<channel> attach_reader(const std::string& id);
    void detach_reader(const std::string& id);

    // Drops what those partitions hold that were without a reader at looks that are `idle_ns` apart; how many messages that were. `now`:
    // host().now().
    std::uint64_t drop_idle(std::uint64_t now);

private:
    struct partition {
        std::shared_ptr<channel> queue;
        std::uint32_t readers = 0;
        std::uint32_t holders = 0;
        std::uint64_t since = 0;  // of the first look at which it had no reader; 0: there was none yet
    };
    using partition_map = std::map<std::string, partition, std::less<>>;
    partition_map::iterator make(std::string_view id);
    static bool is_spare(const partition& one);

    const std::string topic_;
    const limits most_;
    std::mutex mutex_;
    partition_map partitions_;
    std::uint32_t senders_ = 0;
    bool had_sender_ = false;
};

}  // namespace mqb::memory
