// How much of its topic a state has, and whether the saved index of ids belongs to that topic.
#pragma once

#include "state.hpp"

namespace mqb::kafka::stamps {

// Invariant: the state has the records before next_offset(). Each reading passes the anchor of the index, and so verifies it. Threads: one.
class state_cursor {
public:
    static constexpr std::int64_t beginning = -2;
    enum class result { applied, unreadable, other_history };

    explicit state_cursor(state& target) : state_(target) {}

    [[nodiscard]] std::int64_t next_offset() const noexcept { return next_offset_; }
    // Moves to where the reading starts. False: the index has records beyond `last_offset`, so it is of another history.
    [[nodiscard]] bool begin_reading(std::int64_t last_offset);
    [[nodiscard]] result read(std::int64_t offset, std::string_view key, std::optional<std::string_view> value);
    // Applies the changes of this host's own transaction.
    void commit(const std::vector<state_record>& changes, std::int64_t last_offset);
    // After a failure, which may have left a record half applied.
    void rewind() noexcept { next_offset_ = beginning; }
    // Empties the state, to read the topic from its beginning.
    void start_over();

private:
    bool apply(std::string_view key, std::optional<std::string_view> value);
    void pass(std::int64_t offset, std::string_view key, bool has_value);

    state& state_;
    std::int64_t next_offset_ = beginning;
    std::optional<id_anchor> awaited_anchor_;
    bool has_logs_ = false;
};

}  // namespace mqb::kafka::stamps
