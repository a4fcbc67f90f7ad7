// Applies a stateless stage to each expensive batch with several threads.
#pragma once

#include "core/middlewares/stage/message_stage.hpp"
#include "core/work_sharing.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace mqb::core {

// A shared batch is finished before begin_batch returns, so callers see the order and the results of a single instance.
class parallel_stage final : public message_stage {
public:
    // `make_instance` is called by the route when a batch needs one more thread. If it returns null, the stage stops growing.
    parallel_stage(std::unique_ptr<message_stage> first, std::function<std::unique_ptr<message_stage>()> make_instance,
                   work_sharing sharing);

    void begin_batch(const message_list& all) override;
    staged apply(message& m, std::vector<counted_block>& made, std::string& why) override;
    void end_batch() noexcept override;
    [[nodiscard]] std::string take_warning() override;

private:
    static constexpr std::size_t cache_line = 64;
    struct alignas(cache_line) participant {
        std::unique_ptr<message_stage> stage;
        std::vector<counted_block> made;
    };
    // Small, because each one crosses from one core's cache to another's.
    struct verdict {
        std::uint8_t what = 0;
        bool has_reason = false;
    };

    unsigned grow_towards(unsigned workers);
    void share(const message_list& all, unsigned workers);
    void judge(participant& who, message m, std::uint32_t index);

    std::function<std::unique_ptr<message_stage>()> make_instance_;
    work_sharing sharing_;
    std::vector<participant> participants_;  // by worker; it never shrinks
    std::vector<verdict> verdicts_;
    std::vector<message> changed_;
    std::vector<std::string> reasons_;
    std::chrono::steady_clock::time_point began_;
    std::uint32_t next_ = 0, count_ = 0;
    bool is_shared_ = false;
};

}  // namespace mqb::core
