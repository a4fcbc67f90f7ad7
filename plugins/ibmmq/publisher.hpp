// publisher: puts to a queue or a topic. A batch is one unit of work, whose commit confirms its messages.
#pragma once

#include "connection.hpp"
#include "message.hpp"

#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::ibmmq {

class publisher final : public broker::publisher {
public:
    publisher(const sdk::context& made, const config& with)
        : broker::publisher(made, with), config_(with.apply_target(made.side()).in_route(made)), exits_(made, config_) {
        order_on_request(made, promise(with));
        config_.warn_of_unused_options(host());
    }
    ~publisher() override { stop(); }

    // Puts are synchronous, and a failure either holds up the later ones or backs out the unit of work. A request can time out alone.
    static sdk::promises promise(const config& options) {
        sdk::promises promised = broker::publisher::promise(options);
        return options.request_reply ? promised : promised.orders_on_request();
    }

private:
    void open() override;
    void close() noexcept override;
    void serve() override;
    broker::clock::time_point next_idle_turn() noexcept override {
        return config_.request_reply ? broker::clock::time_point{} : broker::clock::time_point::max();
    }
    pollfd watched() override { return {-1, 0, 0}; }
    bool publish(broker::ticket number, sdk::message_view message) override;
    void flush() override;

    bool opens_for_each_put() const { return names_.is_templated() || (config_.reject_if_missing && !config_.topic); }
    MQOD target_named(const std::string& name, std::string_view manager) const;
    const std::string& manager_for(sdk::message_view message);
    completion put_reply(const MQOD& target, wire_message& message, const MQPMO& options);
    const std::string& name_for(sdk::message_view message);
    void make_question(MQMD& descriptor, MQPMO& options) const;
    void remember(broker::ticket number, const MQMD& question);
    bool take_answer(std::string_view correlation, bool waits);

    config config_;
    broker::destination names_{host(), config_.topic ? "topic" : "queue", config_.topic.value_or(config_.queue)};
    broker::destination managers_{host(), "target_queue_manager", config_.target_queue_manager.value_or(sdk::name_field{})};
    user_exit exits_;
    std::optional<connection> connection_;
    MQHOBJ target_ = MQHO_NONE, answers_ = MQHO_NONE;
    message_writer writer_{host(), config_};
    message_reader reader_{host(), config_};
    std::vector<broker::ticket> uncommitted_;
    bool is_held_up_ = false;  // by a queue that is full or inhibited

    std::string reply_queue_;
    bool owns_reply_queue_ = false;
    std::map<std::string, broker::ticket, std::less<>> tickets_;  // by the CorrelId of their answers
    std::vector<std::string> unanswered_;                         // keys of that, the oldest first
    std::deque<std::string> ended_;                               // the latest others, so that what comes late or twice is counted
    broker::pace swept_;
};

}  // namespace mqb::ibmmq
