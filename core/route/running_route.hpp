// running_route: the one coroutine of a route and what it works on. Private to the route's sources.
#pragma once

#include "core/call_pool.hpp"
#include "core/middlewares/buffer/buffer_publisher.hpp"
#include "core/route/flight.hpp"
#include "core/route/keyed_queue.hpp"
#include "core/route/leaf_gate.hpp"
#include "core/route/outage_log.hpp"
#include "core/route/route_chain.hpp"
#include "core/route/route_worker.hpp"
#include "core/route/state_announcer.hpp"
#include "core/route_observer.hpp"

#include <boost/asio/awaitable.hpp>

#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace mqb::base {
class growing_window;
}

namespace mqb::core {

class limit_meter;
class operator_requests;
class position_exchange;
class route_shutdown;
class route_status;
class running_route;
class table_exchange;
enum class route_wait : std::uint8_t;

// An empty send: whoever holds messages back ends that.
struct flushing : send_call {
    running_route* self = nullptr;
    publisher* to = nullptr;
    const char* path = nullptr;
    bool holds = false;   // something was sent, or came back, since the last one that worked
    bool is_new = false;  // and since the last one at all
    bool pending = false;
    status answer = status::ok;
};

// One way to the output: there are as many as workers, or one.
struct route_slot {
    std::size_t number = 0;
    publisher* top = nullptr;
    std::shared_ptr<route_worker> worker;      // none: it is the output itself
    std::unique_ptr<buffer_publisher> joined;  // between this and the output: what waits goes as one send; none: flight by flight
    std::deque<flight*> queue;                 // with order_by: what only this one may send, in order
    std::uint32_t busy = 0;                    // flights in sending, pausing or settling
    std::uint32_t failed = 0;                  // of those that are busy: something of them came back
    flushing flush;
};

// The public half (stop, pause, abandon, snapshot, ask_lag, …) may be called from any thread; everything else runs in the coroutine.
class running_route final : public std::enable_shared_from_this<running_route>, private event_sink, private failure_listener {
public:
    running_route(route_definition definition, const route_environment& in);
    ~running_route();

    void start(std::function<void()> on_ended);
    void stop();
    void pause();
    void resume();
    void abandon(std::string cause);
    void set_blocked(std::string cause);
    void ask_lag(std::function<void()> told);
    void control_input(std::string name, std::string request, control_callback done);
    [[nodiscard]] route_snapshot snapshot() const;
    [[nodiscard]] route_state current_state() const;
    [[nodiscard]] const route_definition& definition() const noexcept { return definition_; }

private:
    // A call that the coroutine itself waits for.
    struct awaited : call {
        awaited() {
            done = [](call& self, status came) noexcept { static_cast<awaited&>(self).ends_with(came); };
        }
        void ends_with(status came) noexcept {
            answer = came;
            ended = came != status::pending;
        }
        status answer = status::pending;
        bool ended = false;
    };
    struct receiving : receive_call {
        running_route* self = nullptr;
        bool pending = false;
    };
    struct last_word : control_call {
        status came = status::pending;
    };
    struct route_timer : timer {
        running_route* self = nullptr;
        bool pending = false;
    };

    // The log of a route that borrows its output. While it connects, the output's warnings either repeat those of the lending route
    // or report that route as a second writer, so they are logged at debug level.
    struct borrower_log final : logger {
        explicit borrower_log(logger& target) : to(target) {}
        [[nodiscard]] log_level lowest() const noexcept override { return to.lowest(); }
        void write(log_level level, std::string_view route, std::string_view endpoint, std::string_view text) noexcept override {
            const bool is_expected = level == log_level::warning && endpoint.starts_with("output") && is_connecting;
            to.write(is_expected ? log_level::debug : level, route, endpoint, text);
        }
        [[nodiscard]] std::string without_secrets(std::string_view text) const override { return to.without_secrets(text); }
        void write_recovery(std::string_view route, std::string_view text) noexcept override { to.write_recovery(route, text); }
        logger& to;
        std::atomic<bool> is_connecting{true};
    };

    // Lifecycle (route_lifecycle.cpp)
    static boost::asio::awaitable<void> run(std::shared_ptr<running_route> self);
    boost::asio::awaitable<bool> make_chains();
    boost::asio::awaitable<bool> make_the_output();
    boost::asio::awaitable<bool> make_the_input();
    boost::asio::awaitable<bool> make_workers();
    [[nodiscard]] chain_parts parts(const route_definition& of);
    template <class Chain>
    boost::asio::awaitable<bool> close_half_made(Chain chain);
    template <class Chain, class Make>
    boost::asio::awaitable<bool> make_until_it_works(std::optional<Chain>& into, Make make);
    boost::asio::awaitable<bool> make_dead_letters();
    void set_up();
    boost::asio::awaitable<bool> pause_after(failure why, std::uint64_t pause_ns);
    boost::asio::awaitable<bool> connect_all();
    boost::asio::awaitable<bool> compare_positions();
    boost::asio::awaitable<bool> exchange_tables();
    void check_tables_at_end();
    boost::asio::awaitable<void> wait_for_other_routes();
    boost::asio::awaitable<bool> connect_one(consumer* c, publisher* p, const std::string& path);
    struct lag_probe;
    [[nodiscard]] bool awaits_output(const awaited& output) const;
    boost::asio::awaitable<void> probe_lag(const awaited& output);
    boost::asio::awaitable<void> move_messages();
    boost::asio::awaitable<bool> come_to_rest();
    boost::asio::awaitable<void> tell_of_end();
    boost::asio::awaitable<bool> ask_permissions(side which);
    boost::asio::awaitable<bool> close_all();
    boost::asio::awaitable<bool> close_workers();
    // unused: what is given up before the route has used it. The route goes on, so its deadline does not begin yet.
    enum class unused : bool { no, yes };
    boost::asio::awaitable<bool> close_worker(route_worker& w, unused is_unused);
    boost::asio::awaitable<bool> close_one(consumer* c, publisher* p, const std::string& path, unused is_unused = unused::no);
    void tell_of_close(status answer, const explanations& texts, const std::string& path);
    boost::asio::awaitable<void> until_mail();
    boost::asio::awaitable<void> let_others_run();
    [[nodiscard]] bool is_over() const noexcept;
    [[nodiscard]] bool is_at_rest() const noexcept;
    void end_pauses();
    void stop_links();
    void look_at_requests();
    void begin_stopping();
    void check_fence();
    void report_retries_of(chain_links& links) const;
    [[nodiscard]] bool begins_emptying();
    [[nodiscard]] bool drains() const noexcept;
    void cancel_what_is_in_flight();
    void extend_stop_after(const flight& completed);
    [[nodiscard]] bool hand_over_overdue_stop();
    void leave_behind();
    void finish();

    // Receiving (route_flow.cpp)
    bool read();
    void poll_after(std::chrono::nanoseconds pause);
    void received(status answer);
    void take_off();
    void divide();
    void divide_singly();
    [[nodiscard]] bool may_read() const noexcept;
    [[nodiscard]] bool has_nothing_unsettled() const noexcept;
    [[nodiscard]] route_wait current_wait() const noexcept;
    void update_bytes() noexcept;
    flight& take_flight();

    // Sending (route_flow.cpp)
    bool send_next();
    [[nodiscard]] flight* next_for(route_slot& s);
    [[nodiscard]] flight* next_by_key(const route_slot& slot);
    void let_go_of_again();
    void let_go_of_all();
    [[nodiscard]] bool may_send();
    void begin_send(flight& f, route_slot& s);
    void start_send(flight& f);
    void sent(flight& f, status answer);
    void resize_window(const flight& completed);
    void decide(flight& f, std::uint32_t k, flight::remainder& left);
    void tell_comes_again(std::string_view text, std::size_t how_many, std::string_view what, std::uint32_t attempts);
    [[nodiscard]] failure_note note_of(const flight& f, std::uint32_t k) const;

    // Flushing (route_flow.cpp)
    [[nodiscard]] bool is_flushing() const noexcept;
    [[nodiscard]] bool is_flush_pending() const noexcept;
    void set_up_flush(flushing& f, publisher& to, const char* path);
    void hold(flushing& f) noexcept { f.holds = f.is_new = true; }
    void flush(flushing& f);
    void flushed(flushing& f, status answer);
    boost::asio::awaitable<void> finish(std::vector<flushing*> all);
    [[nodiscard]] bool can_answer(const flushing& f) const;

    // Settling (route_flow.cpp)
    void add_responses(flight& f);
    void settle(flight& f);
    void settled(flight& f, status answer);
    void after_settle(flight& f);
    void send_again(flight& f);
    void let_go(flight& f);

    void fail(std::string cause, bool needs_operator = false);
    // For a failure that a restart would repeat.
    void fail_permanently(std::string cause) { fail(std::move(cause), true); }
    void announce_state();
    void log_dead_letters();
    // The state that the connections, a pause and a drain make up together.
    void update_state();
    void pause_for(std::string cause);
    void look_if_quiet();
    void set_trouble(std::string cause);
    // `making_ns`: when what could not be made is made again.
    void note_next_try(std::uint64_t making_ns = 0);

    void on_state(bool connected, std::string_view cause) override;
    void on_link_state(std::string_view endpoint, link_state state, std::string_view cause) override;
    void on_lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns, std::uint64_t token) override;
    void on_count(std::string_view name, std::int64_t delta) override;
    void on_warning(std::string_view text) override;
    void on_bad_config(std::string_view text) override { fail(std::string{text}); }
    void on_misbehaviour(std::string_view text) override { fail_permanently(std::string{text}); }
    void on_undeliverable(std::string_view why) override { fail_permanently(std::string{why}); }
    void on_dead_letters_stop(std::string_view why) override;
    void on_dead_lettered(std::size_t count, const failure_note& last) override;
    [[nodiscard]] std::string without_secrets(std::string_view text) const override { return log_.without_secrets(text); }

    const bool uses_stamps_;
    const route_definition definition_;
    route_definition without_middlewares_;  // of the output: what the workers share
    const route_environment in_;
    borrower_log borrower_log_{in_.log};
    logger& log_;
    mailbox box_;
    std::uint64_t turn_began_ns_ = 0;
    const std::unique_ptr<timers> own_clock_;
    timers& clock_ = *own_clock_;
    outage_log outages_{log_, clock_, definition_.name};
    ledger_counters counters_;
    counter bytes_in_flight_;
    std::function<void()> on_ended_;
    const std::unique_ptr<route_shutdown> shutdown_;
    const std::unique_ptr<route_status> status_;
    const std::unique_ptr<operator_requests> requests_;
    std::unique_ptr<position_exchange> positions_;
    std::unique_ptr<table_exchange> tables_;

    const std::unique_ptr<limit_meter> meter_;
    route_points* const points_ = in_.observer ? in_.observer->points() : nullptr;
    std::vector<std::unique_ptr<chain_probes>> probes_;  // the route's, then each worker's
    consumer* source_ = nullptr;  // the probe over input_->top(); receives, their cancellation and settlements go through it

    chain_links links_;  // of nested endpoints
    std::optional<input_chain> input_;
    std::optional<output_chain> output_;
    static constexpr const char* dead_letters_path = "dead_letters.endpoint";
    std::vector<std::shared_ptr<void>> stuck_;        // half made, and did not come back from its close
    std::vector<nested_definition> dead_definition_;  // of `dead_letters`, where it is an endpoint
    std::unique_ptr<publisher> dead_target_;
    std::unique_ptr<dead_letter_store> dead_letters_;
    flushing dead_flush_;
    std::optional<leaf_gate> gate_;
    std::deque<route_slot> slots_;
    std::optional<keyed_queue> keyed_;  // where one message of each lane or key is in flight; it replaces the other queues
    std::optional<state_announcer> announcer_;
    std::vector<std::string> essential_outputs_;  // every message needs them; named as in on_link_state
    // A stop returns a failed message to its source. If the source redelivers it, and the route keeps order, no later message may be sent.
    enum class order_gap : std::uint8_t { harmless, none, open };
    order_gap gap_ = order_gap::harmless;
    std::unique_ptr<base::growing_window> growth_;  // sets window_; null if that is fixed
    plain_acks acks_;
    receiving receive_;
    call_pool<flight> flights_;
    std::deque<flight*> ready_;     // received, not sent yet, in order
    std::deque<flight*> again_;     // to be sent again, in order; used where the output keeps the order of what is sent again
    bool keeps_order_ = false;      // it does
    bool in_place_ = false;         // what fails for now is sent again from here, and not presented again
    bool joins_ = false;            // what waits for a slot goes in one send
    bool may_flush_ = false;        // an empty send may stand beside others
    std::uint64_t told_at_ns_ = 0;  // when the log was told last that messages come again
    bool can_nack_ = true;          // the input takes back what cannot be sent
    bool can_reject_ = true;        // and what can never be
    bool gathers_ = false;          // something came back: nothing is started until everything in flight has
    bool has_set_aside_ = false;    // while gathering: a message has left its place, so those behind it need no backoff
    std::uint32_t sending_ = 0;     // sends in flight
    std::uint64_t next_sequence_ = 0;
    std::uint64_t received_when_asked_ = 0;  // what had been received in all before the receive in flight
    std::uint32_t under_way_ = 0;            // flights in sending, pausing or settling
    std::uint32_t queued_ = 0;               // flights in the queues of the slots, or messages that wait in keyed_
    std::uint32_t window_ = 1;               // flights of one slot
    bool wants_replies_ = false;
    bool sends_singly_ = false;       // each message is a flight of its own, so that no reply waits for another
    bool is_connected_ = false;       // every handle was once
    bool input_ended_ = false;        // END: no more will come
    bool waits_for_empty_ = false;    // END in a drain: asked again when nothing is unsettled, since a message may come back
    bool has_read_last_ = false;      // at the stop, what a middleware would lose
    bool asked_when_empty_ = false;   // the receive in flight was started with nothing unsettled
    std::uint32_t quiet_errors_ = 0;  // receives in a row that failed
    route_timer poll_;                // until the input is asked again
    route_timer startup_;             // until everything has to be connected
    last_word last_word_;             // to the output; with connect_only to either end
    control_call stop_word_;          // to an input that is emptied
    bool paused_ = false;
    std::string pause_cause_;
    std::string lost_cause_;  // of a connection
    bool is_in_trouble_ = false;
    std::uint64_t trouble_began_ns_ = 0;
    std::uint64_t next_dead_letter_warning_ns_ = 0;
    std::uint64_t unreported_dead_letters_ = 0;  // since the last warning
    failure_note last_dead_letter_;
    route_timer dead_letter_timer_;  // until the unreported ones may be logged
};

}  // namespace mqb::core
