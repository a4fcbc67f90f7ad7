// request_publisher: asks one endpoint and gives its answers to another one.
#pragma once

#include "core/call_pool.hpp"
#include "core/callbacks.hpp"
#include "core/chain_links.hpp"
#include "core/mailbox.hpp"
#include "core/metadata_edit.hpp"
#include "core/middlewares/stage/stage_log.hpp"
#include "core/owned_message.hpp"
#include "core/structural/branch.hpp"
#include "core/structural/side_by_side.hpp"

#include <cstdint>
#include <deque>
#include <vector>

namespace mqb::core {

// A send is asked as it is; when it has its answers they go on as one batch, in the order of their questions. An answer belongs to its
// question: it has that one's id and lane, and what becomes of it becomes of the question. At a shutdown only what is refused counts as
// failed: everything else is asked again later. Used by one route.
class request_publisher final : public publisher, private pausing {
public:
    struct rules {
        bool keeps_order = false;        // of the sends, when their answers go on
        bool forwards_failures = false;  // the message itself goes on where the question failed
        bool discards_answers = false;   // so that one that is missing is missed by nobody
    };
    // Two branches: what is asked, and what gets the answers. links: of the chain; may be null.
    request_publisher(std::vector<branch> both, rules how, mailbox& box, stage_log log, chain_links* links = nullptr);

    status connect(call& c) override { return others_.connect(c); }
    status send(send_call& c) override;
    // The end of the input concerns both; whatever else is asked, two cannot answer as one.
    status control(control_call& c) override { return c.id == "input.ended" ? others_.control(c) : status::unsupported; }
    void cancel(call& c) override;
    status close(call& c) override;
    void listen(event_sink* sink) override;
    // Messages that were taken without an answer.
    [[nodiscard]] std::uint64_t unanswered() const noexcept { return unanswered_; }

private:
    struct one_send;
    struct part : send_call {
        one_send* of = nullptr;
    };
    enum class stage : std::uint8_t { asking, waiting, forwarding };
    struct one_send {
        request_publisher* self = nullptr;
        send_call* upper = nullptr;  // null: not in use
        stage at = stage::asking;
        bool is_cancelled = false;
        part question;
        status asked = status::ok;
        std::vector<outcome> came;           // of each question
        std::vector<bool> has_answer;        // of each
        std::vector<owned_message> answers;  // of each, where it has one
        part forward;
        std::vector<message> next;  // what goes on
        std::vector<counted_block> blocks;
        std::vector<std::uint32_t> index;  // which questions these belong to
        std::vector<outcome> went;         // what became of them
        [[nodiscard]] bool is_flush() const noexcept { return upper->messages.empty(); }
    };

    one_send& take(send_call& c);
    void set_up(one_send& made);
    void keep_answer(one_send& s, std::uint32_t i, const message& answer);
    // The question has its outcomes. True: the send may go on at once.
    bool asked(one_send& s, status answer);
    void go_on();
    [[nodiscard]] bool may_go_on(const one_send& s) const;
    // pending: something has gone on; else the send has ended.
    status forward(one_send& s);
    void decide(one_send& s, std::uint32_t i);
    void add_failed(one_send& s, std::uint32_t i);
    void leave(one_send& s, std::uint32_t i);
    [[nodiscard]] bool goes_on_failed(const one_send& s, const outcome& o) const;
    void tell_of_unanswered(std::uint64_t before);
    void forwarded(one_send& s);
    [[nodiscard]] status merged(const one_send& s, status of_forward) const;
    void finish(one_send& s, status answer);
    void recycle(one_send& s);
    void take_turn();
    void take_out_cancelled();
    void end_pauses() override { hurries_ = true; }

    const std::vector<branch> branches_;
    const rules how_;
    mailbox& box_;
    stage_log log_;
    side_by_side others_;
    call_pool<one_send> sends_;
    std::deque<one_send*> line_;  // whose answers have not gone on, in the order of their start
    posted_callback turn_{box_, [this] { take_turn(); }};
    call* closing_ = nullptr;
    event_sink* sink_ = nullptr;
    bool hurries_ = false;
    std::uint64_t unanswered_ = 0;
    bool has_warned_of_failure_ = false;
    chain_member<pausing> membership_;
};

}  // namespace mqb::core
