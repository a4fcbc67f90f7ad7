// Applies a step to a list of messages, and loads the keys that it needs in few calls to the store.
#pragma once

#include "step/processor.hpp"
#include "step/state.hpp"

#include <functional>
#include <memory>

namespace mqb::step {

struct setup {
    std::string name;  // precedes each error
    std::unique_ptr<processor> code;
    bool may_split = false;
    mqb_store* store = nullptr;
};

enum class verdict : std::uint8_t {
    forward,
    drop,
    reject,
    retry,  // it uses an attempt
};

struct result {
    // Adds the messages that take its place. They borrow from `original` and from this result, which must not move afterwards.
    void append_messages(const mqb_list& originals, std::vector<mqb_message>& target) const;

    std::uint32_t index = 0;  // of the original
    verdict outcome = verdict::forward;
    std::string error{};
    changes changed{};
    std::shared_ptr<transaction> effect{};  // may be null
};

// Threads: as a middleware.
class runner {
public:
    runner(const sdk::context& context, setup step, std::function<void()> on_loaded, std::function<void()> on_saved);

    [[nodiscard]] const std::string& name() const noexcept { return step_.name; }

    // Starts a group of messages. No run() may be pending.
    void begin_group();
    // Adds the results of at least one message from `first` on, and stops behind a retry or when they are large. Pending or cancelled:
    // it waited for the store, and added nothing. It throws a failure that does not concern the message at `first`.
    [[nodiscard]] sdk::status run(const mqb_list& messages, std::uint32_t first, std::vector<result>& results);
    [[nodiscard]] sdk::status save() { return state_.save(); }
    void cancel_load() { state_.cancel_load(); }
    void cancel_save() { state_.cancel_save(); }

private:
    [[nodiscard]] std::optional<result> apply(const mqb_list& messages, std::uint32_t index);
    void find_keys(const mqb_list& messages, std::uint32_t first);
    void add_results(const mqb_list& messages, std::uint32_t first, std::vector<result>& results);

    setup step_;
    sdk::host_ref host_;
    std::uint64_t max_result_bytes_;
    state state_;
    int searches_ = 0;  // calls of find_keys() in this group
    bool is_loading_ = false;
};

}  // namespace mqb::step
