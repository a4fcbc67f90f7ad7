// One way for an input to get its partitions and to keep its position: in a consumer group, or directly.
#pragma once

#include "input_thread.hpp"
#include "partition_feed.hpp"
#include "reply_producer.hpp"

namespace mqb::kafka {

class transaction_cycle;
namespace mirror {
class input;
}  // namespace mirror

inline constexpr int parting_ms = 2000;  // for each step of giving partitions up

// The parts of the consumer that a reader works with. They outlive it.
struct reader_parts {
    const config& options;
    const std::vector<std::string>& topics;
    input_thread& thread;
    partition_feed& feed;
    reply_producer& replies;
};

// A reader outlives connections, and is not called for each record. Threads: that of the input. Errors: as for sdk::broker::consumer.
class reader {
public:
    reader() = default;
    reader(const reader&) = delete;
    virtual ~reader() = default;

    // The parts that the consumer needs for each record. Null: there is none. They last as long as the reader.
    [[nodiscard]] virtual transaction_cycle* transaction() noexcept { return nullptr; }
    [[nodiscard]] virtual const mirror::input* mirror_input() const noexcept { return nullptr; }

    // After partition_feed::open(). The consumer then checks the topics, and calls finish_opening().
    virtual void open() = 0;
    // The patterns were looked up. `has_no_topic`: the input has only patterns, and none of them matches.
    virtual void note_matches(bool /*has_no_topic*/) noexcept {}
    virtual void finish_opening(const broker::doorbell& /*bell*/) {}
    // Finishes the work of this connection, and stops fetching. The connection may be half open, or not at all.
    virtual void leave() = 0;
    // After leave(), even if that has thrown. Frees the feed's partitions and queue, and all that the reader has created with the client.
    virtual void close() noexcept = 0;
    // For `check --connect`: throws if the user may not read these topics in this way.
    virtual void try_permissions(const std::vector<std::string>& topics) = 0;

    virtual void serve() = 0;
    // When it needs its next turn while the feed is quiet, at most `latest`. A time that has passed keeps the ticks.
    [[nodiscard]] virtual broker::clock::time_point next_idle_turn(broker::clock::time_point latest) const noexcept = 0;
    virtual void lanes_done(std::uint64_t /*token*/) {}

    // Before each batch. False: the records have to wait for a later turn.
    [[nodiscard]] virtual bool admits_records() const noexcept { return true; }
    // Throws disconnected if the saved offsets reveal that a topic was replaced. It may trust a recent check.
    virtual void require_same_topics() {}
    // The next require_same_topics() trusts no earlier check.
    virtual void distrust_offsets() noexcept {}
    // A fetch has not found its topic or partition. False: the reader cannot continue on this connection.
    [[nodiscard]] virtual bool tolerate_missing_topic() noexcept { return false; }

    // As in sdk::broker::log_consumer.
    virtual std::vector<sdk::commit_mark> exchange_marks(std::span<const sdk::commit_mark> /*changed*/) { return {}; }
};

}  // namespace mqb::kafka
