// consumer: reads a PULL, SUB, REP, DEALER or ROUTER socket, as fast as the route asks: the high-water mark does the rest.
#pragma once

#include "connection.hpp"
#include "framing.hpp"

#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::zeromq {

// A message of the wire that can be answered. It may hold several of ours.
struct question {
    std::vector<std::string> way_back;      // the frames before its body
    std::string answers;                    // for REP: envelopes
    std::vector<std::string> reply_frames;  // for REP with the format plain
    std::size_t unsettled = 1;              // one more while it is being read
    bool has_failed = false;
};
using receipt = std::shared_ptr<question>;  // null: nobody can be answered

class consumer final : public broker::consumer<receipt> {
public:
    consumer(const sdk::context& made, const config& with) : broker::consumer<receipt>(made), config_(with.in_route(made)) {}
    ~consumer() override { stop(); }
    static sdk::promises promise(const config& with);

private:
    void open() override {
        secrets_.reread();
        connection_.emplace(host(), config_, secrets_);
        quiet_since_ = broker::clock::now();
    }
    void close() noexcept override;
    void count_unread() noexcept;
    void serve() override { connection_->serve(); }
    pollfd watched() override;
    broker::clock::time_point next_idle_turn() noexcept override { return connection_->next_deadline(); }
    void try_permissions() override { connection_->require_peer(); }
    void take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool record(const receipt& of, const sdk::settle_entry&) override { return settle_one(of), true; }
    void reply(const receipt& of, sdk::message_view, sdk::message_view answer) override;
    void give_back(const receipt& of) override;
    void unsubscribe() override { ends_at_ = broker::clock::now() + std::chrono::seconds(1); }

    void add_message(sdk::batch& to);
    bool read_next();
    void begin_message();
    void begin_plain(frame_views body, std::size_t skipped);
    void settle_one(const receipt& of);
    void address(const question& to);
    void add_response(question& to);

    config config_;
    secret_source secrets_{config_};
    std::optional<connection> connection_;
    frames frames_;
    frame_reader reader_{host(), config_.strict_frames};
    frame_writer writer_;
    receipt current_;                        // of what reader_ reads
    std::optional<std::string_view> topic_;  // in frames_
    bool has_next_ = false;                  // in reader_, and not given
    broker::clock::time_point quiet_since_;
    std::optional<broker::clock::time_point> ends_at_;  // of a stop: peers cannot be told to cease
};

}  // namespace mqb::zeromq
