// Selects the samples of a tap by an expression, on a thread that neither a route nor the supervisor waits for.
#pragma once

#include "core/expressions/evaluator.hpp"
#include "core/middlewares/absent_fields/absent_field_watch.hpp"
#include "host/config/text_fields.hpp"
#include "host/runtime/scrubber.hpp"
#include "host/server/routes/tap_point.hpp"

#include <future>

namespace mqb::host::admin {

// The expression sees a message with its secrets masked, and cannot read the environment, so it reveals no more than a sample.
//
// Threads: the supervisor's. The destructor blocks while `is_busy`.
class tap_condition {
public:
    static constexpr std::size_t max_candidates = 4096, max_payload_bytes = 1 << 20;

    struct selection {
        tap_batch matches = {};
        std::string warning = {};  // the first failure of an evaluation
        std::string error = {};    // why the expression is refused
        std::string hint = {};     // names the fields that no message has had
    };

    tap_condition(std::string source, config::text_fields text, const scrubber& clean)
        : source_(std::move(source)), text_(std::move(text)), clean_(clean) {}

    [[nodiscard]] bool is_busy() const;
    // Returns what has been selected since the last call, and continues with the samples of `tap`. It never waits.
    [[nodiscard]] selection poll(tap_point& source, std::uint64_t tap);

private:
    // The jobs. Compiling evaluates constant terms, so it can be costly too.
    [[nodiscard]] selection compile();
    [[nodiscard]] selection select();
    [[nodiscard]] bool holds(const sampled_message& sample, selection& result);

    const std::string source_;
    const config::text_fields text_;
    const scrubber clean_;
    // These five belong to the job while it runs.
    std::optional<core::expressions::program> condition_;
    core::expressions::evaluator evaluator_;
    std::optional<core::absent_field_watch> field_watch_;
    tap_batch candidates_;
    std::size_t next_ = 0;
    std::future<selection> job_;  // last, so that it ends first
};

}  // namespace mqb::host::admin
