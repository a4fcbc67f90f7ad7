// What an output remembers about its state topic, also between runs, to notice that the topic was deleted or truncated.
#pragma once

#include <mqb/sdk/broker/source_record.hpp>

namespace mqb::kafka::stamps {

// Threads: one.
class topic_memory {
public:
    topic_memory(const sdk::context& context, const std::string& topic) : record_(context, sdk::join("the topic \"", topic, '"')) {
        try {
            if (!record_.load()) return;
            topic_id_ = record_.text("topic_id");
            last_offset_ = record_.number("offset");
        } catch (const sdk::failure&) {
            context.host().warning("exactly_once: the state directory's record of the topic \"", topic, "\" is unusable and is replaced");
        }
    }

    [[nodiscard]] bool is_empty() const noexcept { return last_offset_ < 0; }
    [[nodiscard]] const std::string& topic_id() const noexcept { return topic_id_; }
    // An empty id is unknown. False: the topic had another one.
    bool note_id(const std::string& topic_id) {
        const std::string previous = std::exchange(topic_id_, topic_id);
        return is_empty() || previous.empty() || topic_id.empty() || previous == topic_id;
    }
    // A new record has this offset, although an earlier one had reached it.
    [[nodiscard]] bool is_reused(std::int64_t offset) const noexcept { return offset <= last_offset_; }
    void note_commit(std::int64_t offset) {
        last_offset_ = offset;
        record_.save(sdk::join(R"({"topic_id":")", topic_id_, R"(","offset":)", offset, '}'));
    }
    void forget() noexcept { last_offset_ = -1; }

private:
    sdk::broker::source_record record_;
    std::string topic_id_;
    std::int64_t last_offset_ = -1;
};

}  // namespace mqb::kafka::stamps
