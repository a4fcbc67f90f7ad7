// batch_stage: a middleware that changes the payloads of a batch with the help of a store or of endpoints, whichever side it stands on.
#pragma once

#include "core/metadata_edit.hpp"
#include "core/middlewares/stage/stage_log.hpp"
#include "core/stateful/attachments.hpp"
#include "core/stateful/lru_map.hpp"
#include "core/stateful/stateful_factory.hpp"

#include <mqb/base/step_judge.hpp>

namespace mqb::core {

class step_condition;

// untried: nothing is known of it. again: it has failed, and may work later.
enum class verdict { untried, goes_on, again, refused, discarded, filtered };

// Whose fault the verdict `again` is. An outage uses no attempt. batch_stage::apply leaves nothing `unknown`.
enum class failure_origin : std::uint8_t { message, unknown, outage };

// What a stage makes of a message.
struct stage_change {
    std::optional<std::string> payload;
    std::vector<std::pair<std::string, std::string>> metadata;  // set beside what it has
    std::optional<std::string> whole_metadata = {};             // a block in place of its own
    std::size_t replaced_metadata = 0;                          // the hash of that one, once the change is remembered
};

struct stage_item {
    message given;
    verdict what = verdict::untried;
    std::string why = {};
    stage_change change = {};
    counted_block metadata = {};
    failure_origin origin = failure_origin::message;
    std::uint64_t backoff_ns = 0;  // of an outage

    // Puts a value into the payload as it is by now. False: it is refused.
    bool put(const payload_path& into, std::string_view json, expressions::json_document& reader);
    // Of one that goes on; lives as long as this.
    [[nodiscard]] message changed();
};

// Never two calls at a time.
class batch_stage {
public:
    batch_stage(std::string name, const instance_context& context);
    virtual ~batch_stage() = default;

    [[nodiscard]] const std::string& name() const noexcept { return log_.name(); }
    [[nodiscard]] static std::vector<stage_item> items_of(const message_list& all);
    // Works on those that are untried, or to be tried again.
    errand apply(std::vector<stage_item>& all, const attachments& with, cancellation& by);
    // The last apply left the end of its batch untried, because the results had used up the batch's share of the route's byte budget.
    [[nodiscard]] bool has_stopped_early() const noexcept { return has_stopped_early_; }
    // It went on, and has failed there. When it comes again it gets the same change: it is not counted, or asked for, a second time.
    void expect_again(const stage_item& one);
    // The route's messages can leave a send to wait, and what this stage remembers of them goes with them.
    [[nodiscard]] bool leaves_notes() const noexcept { return notes_ != nullptr; }

protected:
    virtual errand work(std::span<stage_item* const> items, const attachments& with, cancellation& by) = 0;

    timers& clock_;
    stage_log log_;
    const std::uint64_t max_result_bytes_;  // that one apply may add to its batch; the first message is always processed
    bool has_stopped_early_ = false;

private:
    [[nodiscard]] std::optional<stage_change> take_expected(const message& given);
    // False if `when` has decided the item.
    bool admit(stage_item& item);
    void judge(stage_item& item);
    void conclude(stage_item& item);

    const std::shared_ptr<const step_keys> keys_;  // both may be null
    const std::shared_ptr<step_condition> condition_;
    lru_map<stage_change> expected_;
    base::step_judge judge_;
    const bool has_callers_;     // who must hear of each failure
    resume_notes* const notes_;  // if set, it replaces `expected_`
    const std::string path_;
    const std::string place_;  // of its notes
    bool has_told_ = false;
};

class batch_stage_factory : public stateful_factory {
public:
    [[nodiscard]] bool applies_step_keys() const noexcept final { return true; }
    [[nodiscard]] std::uint32_t sides() const noexcept final { return consumer_side | publisher_side; }
    boost::asio::awaitable<result<std::unique_ptr<consumer>>> wrap(instance_context context, std::string config, consumer& inner) final;
    boost::asio::awaitable<result<std::unique_ptr<publisher>>> wrap(instance_context context, std::string config, publisher& inner) final;

private:
    virtual boost::asio::awaitable<result<std::unique_ptr<batch_stage>>> make(const instance_context& context, const std::string& config,
                                                                              attachments& with) = 0;
};

}  // namespace mqb::core
