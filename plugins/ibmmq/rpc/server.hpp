// The output ibmmq_rpc: hands each request to the worker of its conversation, or to a pooled one, and responds with the result.
#pragma once

#include "worker.hpp"

#include <mqb/sdk/promises.hpp>
#include <mqb/sdk/publisher.hpp>

#include <set>

namespace mqb::ibmmq::rpc {

// A call outside a conversation joins `queued_`, and runs on an idle pooled worker. At most max_connections workers wait for messages;
// further waiters move to `parked_`. If all workers wait, the pool grows by one, so a call that does not wait is never behind one that does.
// Threads: the members belong to the thread of the base class. Workers post their results to it.
class server final : public broker::endpoint<sdk::publisher> {
public:
    server(const sdk::context& made, const config& with)
        : endpoint(made), config_(with.in_route(made)), exits_(made, config_),
          needs_reply_to_(!with.replies_on_connection && !made.input_promises(MQB_RETURNS_FAILURES)) {}
    ~server() override { stop(); }

    static sdk::promises promise(const config& /*with*/) { return sdk::promises().responds().concurrent(); }
    sdk::status send(sdk::send_call& call);
    sdk::status control(sdk::control_call& call);

private:
    // A `receive` or a `call` of an open send.
    struct pending_get {
        std::string request_uuid;
        std::string conversation;
        std::shared_ptr<std::atomic<bool>> is_caller_gone;
        std::shared_ptr<std::atomic<bool>> is_wait_ended;
    };
    struct open_send {
        sdk::operation<sdk::send_call> call;
        std::uint32_t unanswered;
        std::shared_ptr<std::atomic<bool>> is_cancelled = std::make_shared<std::atomic<bool>>(false);
        std::vector<std::string> conversations = {};
        std::vector<pending_get> gets = {};
        std::uint32_t waiters = 0;  // unanswered jobs with is_waiter
    };
    struct slot {
        std::unique_ptr<worker> runner;
        std::string conversation;  // empty: pooled
        std::uint32_t running = 0;
        broker::clock::time_point idle_since = {};
        bool is_waiting = false;  // it is pooled, and its job may wait for a message
    };
    struct ended_conversation {
        std::string id;
        answer why;
    };

    void open() override;
    void close() noexcept override;
    void serve() override;
    void turn() override { serve(); }
    pollfd watched() override { return {-1, 0, 0}; }
    void abandon(std::uint64_t id) override;
    void fail_all(const sdk::failure& why) noexcept override;

    void accept(sdk::operation<sdk::send_call>& taken);
    void note_departure(const std::string& request_uuid);
    void abandon_get(const pending_get& get);
    bool has_caller(const sdk::send_call& call, std::uint32_t index) const;
    std::optional<answer> dispatch(job& next);
    std::uint64_t add_worker(const std::string& conversation);
    void submit(std::uint64_t to, job next);
    std::size_t count_waiters() const;
    void end_waits_of(const std::string& conversation);
    bool has_room_to_wait() const;
    bool start_pooled(job& next);
    void park(job waiter);
    void requeue_ended_waits();
    void start_queued_jobs();
    void finished(std::uint64_t by, const job& done, answer result, bool is_connected);
    void respond(const job& done, const answer& result);
    void end_conversation(std::string id, answer why);

    config config_;  // open() can set its ccsid, while there are no workers
    const bool inquires_ccsid_ = !config_.ccsid && config_.payload == payload_kind::text;
    const user_exit exits_;
    const bool needs_reply_to_;  // a broker drops the response to a message without a reply address
    std::uint64_t next_number_ = 0;
    std::map<std::uint64_t, open_send> sends_;
    std::map<std::uint64_t, slot> slots_;
    std::map<std::string, std::uint64_t> conversations_;  // the open ones, with their slots
    std::deque<ended_conversation> ended_;                // the most recent ones
    std::set<std::string> departed_;                      // requests of the next send whose callers have gone
    std::deque<job> queued_;
    std::deque<job> parked_;
    broker::pace parked_checked_;
    bool has_warned_of_unit_ = false;
    bool has_parked_ = false;
};

}  // namespace mqb::ibmmq::rpc
