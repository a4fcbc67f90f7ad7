// publisher: writes a PUSH, PUB, REQ, DEALER or ROUTER socket. At the high-water mark its sends wait.
#pragma once

#include "connection.hpp"
#include "framing.hpp"

#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::zeromq {

class publisher final : public broker::publisher {
public:
    publisher(const sdk::context& made, const config& with)
        : broker::publisher(made, with.at_side(made.side())), config_(with.at_side(made.side())) {
        order_on_request(made, promise(with));
    }
    ~publisher() override { stop(); }
    static sdk::promises promise(const config& with);

private:
    void open() override {
        secrets_.reread();
        connection_.emplace(host(), config_, secrets_);
    }
    void close() noexcept override;
    void serve() override;
    pollfd watched() override;
    broker::clock::time_point next_idle_turn() noexcept override { return connection_->next_deadline(); }
    void try_permissions() override { connection_->require_peer(); }
    bool publish(broker::ticket number, sdk::message_view message) override;
    void flush() override;

    bool has_topic_frame() const noexcept { return config_.is(pattern::pub) && (config_.topic || config_.format == framing::raw_framed); }
    void write(broker::ticket number, sdk::message_view message);
    void take_subscription(std::string_view frame);
    void take_answer();

    config config_;
    secret_source secrets_{config_};
    broker::destination topics_{host(), "topic", config_.topic.value_or("")};
    std::optional<connection> connection_;
    frames frames_;
    frame_reader reader_{host()};
    frame_writer writer_;
    std::deque<broker::ticket> unanswered_;
    int subscriptions_ = 0;
    std::int64_t dropped_ = 0, unheard_ = 0;  // since the last flush
    bool waits_for_room_ = false;
};

}  // namespace mqb::zeromq
