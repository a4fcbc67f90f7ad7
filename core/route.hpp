// route: moves batches from one consumer to one publisher and settles each message exactly once, until stopped.
#pragma once

#include "core/counters.hpp"
#include "core/failure_policy.hpp"
#include "core/limits/limiting_part.hpp"
#include "core/points/point_counts.hpp"
#include "core/registry.hpp"
#include "core/source_lag.hpp"
#include "core/stall.hpp"
#include "core/status.hpp"

#include <boost/asio/any_io_executor.hpp>

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::core {

struct nested_definition;

// What happens to a message on which a step itself fails.
enum class step_error_policy : std::uint8_t { fail, drop, pass };

struct middleware_definition {
    std::string type;
    std::string config;  // JSON, valid against the factory's schema, defaults filled in
    std::string path;    // "output.middlewares[0]"
    std::vector<nested_definition> nested;
    std::shared_ptr<middleware_factory> made_by = {};  // none: by the factory of that name
    std::string name = {};                             // unique in its route; empty if it has none
    std::string when = {};                             // an expression; empty if the step applies to every message
    step_error_policy on_error = step_error_policy::fail;
    std::string file = {};   // where it is written; empty if it is not from a file
    std::uint32_t line = 0;  // 0 if unknown
};

struct endpoint_definition {
    std::string type;
    std::string config;
    std::string path;                                // "input" or "output"
    std::vector<middleware_definition> middlewares;  // as in the route file: a message passes them from the bottom up
    std::vector<nested_definition> nested;
    // The metadata keys of the captures whose deletes this output would write like rows, because nothing in the route reads them.
    std::vector<std::string> refused_deletes = {};
};

// An endpoint or a store inside a configuration, at `where` (a JSON pointer).
struct nested_definition {
    std::string where;
    endpoint_definition endpoint;
    std::shared_ptr<store_factory> store = {};  // set: it is a store, of the type and configuration of `endpoint`
};

// Where dead letters go.
struct dead_letters_definition {
    std::optional<endpoint_definition> endpoint;  // none: the host's store
    std::uint64_t max_bytes = std::uint64_t{1} << 30;
    std::uint32_t stop_after = 1000;                      // so many in a row pause the route; 0: never
    std::optional<bool> replays_to_failed_branches = {};  // unset: to all branches
    bool discards_unstored = false;                       // a dead letter that cannot be stored is lost, and does not pause the route
};

// What the program mqbridge records about each message. The engine does not read it.
struct trace_definition {
    std::uint64_t journal_bytes = 0;  // 0: no journal
    std::uint64_t journal_age_ms = 0;
    std::string key;                  // an expression, or empty
    std::string otel_config;          // JSON; empty: no spans
    bool input_gives_source = false;  // the fact `gives_source`

    bool operator==(const trace_definition&) const = default;
};

// How a route uses its output.
struct send_shape {
    std::uint32_t slots = 1;   // ways to it, side by side
    std::uint32_t window = 1;  // sends under way on each
    bool one_by_one = false;   // one message of each lane, or of each key, is in flight
    bool joins = false;        // the sends of a slot go together
};

// A backoff of a `retry` step is long if it exceeds this before its jitter.
inline constexpr std::chrono::seconds longest_short_backoff{5};

// Where a message that is to blame spends a long backoff.
enum class waiting_place : std::uint8_t {
    step,    // its send stays pending, so nothing overtakes it
    memory,  // it stays unacknowledged, and leaves the send window; only messages with its key of order_by wait behind it
    store,   // likewise, but it is written to the waiting_store and acknowledged
};

struct route_definition {
    std::string name;
    endpoint_definition input;
    endpoint_definition output;
    bool drain = false;         // ends by itself at the end of the input
    bool connect_only = false;  // makes and connects everything, reads nothing, closes
    std::uint32_t batch_size = 512;
    std::uint64_t batch_bytes = 16u << 20;
    std::uint64_t max_in_flight_bytes = 64u << 20;
    std::uint32_t send_window = 8;
    std::uint32_t concurrency = 1;  // batches in work at once, each by a worker with middlewares of its own
    bool has_one_stack = false;     // its output middlewares are one for all batches, such as write to what only one may: no workers
    std::uint32_t commit_concurrency_limit = 4096;
    std::function<std::uint64_t(const message&)> order_by;  // messages of one value stay in order; none: no such order
    bool order_by_is_lane = false;                          // which is the order of the source itself
    std::uint32_t max_deliveries = 0;                       // presentations of a message before it is dead; 0: no limit
    std::chrono::milliseconds first_again{100};             // pause before a message is presented again, doubled each time
    std::chrono::milliseconds longest_again{5000};
    error_policy on_error = error_policy::dead_letter;
    dead_letters_definition dead_letters;
    bool keep_order = false;                                   // asked for: what is sent again stays in its place
    bool allows_faults = false;                                // middlewares that make calls go wrong on purpose may run
    std::optional<std::chrono::milliseconds> startup_timeout;  // set: fails where it is not connected by then
    std::chrono::milliseconds empty_batch_delay{10};
    std::chrono::milliseconds reconnect_interval{5000};  // the longest pause between two tries
    std::chrono::milliseconds shutdown_timeout{10000};
    bool requires_at_least_once = false;   // an endpoint fails if the broker that it meets cannot provide it
    bool counts_source_deliveries = true;  // deliveries that the source reports count towards max_deliveries
    std::string replayed_route = {};       // set in a replay: the route whose dead letters it sends
    bool borrows_output = false;           // that route is paused and still has the output open
    bool requires_exactly_once = false;    // its endpoints share a transaction, and a failed message returns to the source
    bool sends_requests = false;           // an output waits for the response of a service to each message
    bool may_reply = true;                 // false: the output responds only for a step, and its responses do not reach the input
    trace_definition trace = {};
    // Its part of the host's memory, if that is below max_in_flight_bytes; otherwise 0. It only limits how far the route reads ahead.
    std::uint64_t byte_share = 0;
    std::uint32_t send_window_ceiling = 0;         // to which send_window grows with the round trip to the output; 0: it is fixed
    bool steps_keep_order = false;                 // the input's steps retry a message in place, although the route has not asked for order
    waiting_place waits_in = waiting_place::step;  // what the route allows; see waiting_place_of
    bool has_stored_messages = false;              // an earlier run has left some, which are sent even if this one stores no new ones

    // Whether the endpoints of this side are asked to keep order. A transaction does that for an output in its own way.
    [[nodiscard]] bool asks_for_order(side which) const noexcept {
        return (keep_order || order_by) && (which == consumer_side || !requires_exactly_once);
    }
    // Whether batches are sent by workers side by side, each through middlewares of its own.
    [[nodiscard]] bool has_workers() const noexcept {
        return concurrency > 1 && !has_one_stack && !output.middlewares.empty() && (!keep_order || order_by);
    }
    // Whether each key of order_by has its own way to an output with these promises.
    [[nodiscard]] bool divides_by_key(promises of_output) const noexcept {
        const bool pipelines_in_order = of_output.has(promises::order_granted) && of_output.has(promises::ordered_retry);
        if (pipelines_in_order && !has_workers()) return false;
        return order_by && concurrency > 1 && (has_workers() || of_output.has(promises::concurrent | promises::ordered_retry));
    }
    [[nodiscard]] send_shape sends_to(promises of_output) const noexcept;
    // The size to which the window of sends_to can grow.
    [[nodiscard]] std::uint32_t widest_window(promises of_output) const noexcept;
    // Whether order is kept only among the messages of one value of order_by, and not for whole lanes.
    [[nodiscard]] bool orders_by_key(promises of_output) const noexcept {
        return !order_by_is_lane && (divides_by_key(of_output) || (!keep_order && sends_to(of_output).one_by_one));
    }
};

// What endpoints and middlewares count under names of their own.
using named_counts = std::map<std::string, std::uint64_t, std::less<>>;

// The messages that wait for a retry in the route's memory, unacknowledged.
struct memory_waits {
    std::uint64_t count = 0;
    std::uint64_t behind = 0;  // of these, the messages that wait for an earlier one of their key
    // Of the message that is due first:
    std::uint64_t due_at = 0;  // ns since 1970; 0 if all are being sent
    std::uint32_t attempts = 0;
    std::string error = {};  // without quotations of the payload
};

// What a route looks like from outside at one moment.
struct route_snapshot {
    route_state state = route_state::starting;
    std::chrono::system_clock::time_point since;
    std::string cause;  // why it is reconnecting or failed; what it is blocked in
    ledger_totals totals;
    std::uint64_t in_flight_bytes = 0;
    double seconds = 0;      // from start to end, or to now
    bool is_quiet = false;   // paused, with nothing on the way to the output: it writes nothing before it is resumed
    bool abandoned = false;  // something of it never came back from a plugin: the process cannot end in the ordinary way
    std::optional<std::chrono::system_clock::time_point> next_try;  // while it is reconnecting: of the next connect
    std::optional<source_lag> lag;                                  // as the source said when it was asked last
    named_counts counts = {};
    bool has_connected = false;              // all endpoints were connected at some time in this run
    bool needs_operator = false;             // it has failed in a way that a restart would repeat
    bool awaits_dead_letters = false;        // it has paused itself, because its dead letters cannot be written
    std::vector<std::string> created = {};   // with connect_only: what the endpoints have created on their servers
    std::vector<limiting_part> limits = {};  // where its last ten seconds went, beginning with its limit; empty if unknown
    bool is_idle = false;                    // it has only waited for messages lately, and no backlog is known
    std::vector<point_summary> points = {};  // empty unless its observer has points
    cause_code code = cause_code::other;     // of the failure or the pause
    std::optional<route_stall> stall = {};
    memory_waits in_memory = {};
};

// What a route is promised by its two chains, once they are made.
struct route_promises {
    promises input;  // of the outermost consumer
    promises output;
};

// Computes what the chains of a definition promise, without making anything. Fails where a factory is missing, a side is not
// offered, a configuration makes no sense, or the chain of an input holds more than its source gives out unsettled.
[[nodiscard]] result<route_promises> promises_of(const route_definition& definition, const CustomEndpointFactory& endpoints,
                                                 const CustomMiddlewareFactory& middlewares);

class route_observer;
class running_route;
class waiting_stores;

// The private folder of one endpoint or middleware, kept between runs; empty: none. Any thread.
using instance_directories = std::function<std::string(std::string_view route, std::string_view path)>;

// What routes run in. Everything outlives them.
struct route_environment {
    const CustomEndpointFactory& endpoints;
    const CustomMiddlewareFactory& middlewares;
    logger& log;
    boost::asio::any_io_executor executor;       // runs the coroutine of the route and those of its workers
    dead_letter_stores* dead_letters = nullptr;  // none: a message that cannot be delivered stops its route
    instance_directories directory_of = {};
    std::function<std::unique_ptr<timers>(mailbox&)> clocks = {};  // none: the real one
    // Counts the routes that start together and have not connected yet. Each waits briefly for the others before it reads, so that a
    // channel between them has all its readers and writers. Null: the route does not wait.
    std::shared_ptr<std::atomic<std::size_t>> unconnected_routes = {};
    std::shared_ptr<route_observer> observer = {};  // may be null
    waiting_stores* waiting = nullptr;              // null: messages wait in memory

    // For a route or one of its workers.
    [[nodiscard]] std::unique_ptr<timers> clock_for(mailbox& box) const;
};

struct control_outcome {
    status answer = status::retry;
    std::string text = {};  // the JSON response, or the reason for any other answer
};
using control_callback = std::function<void(const control_outcome&)>;

// start once. stop, pause, resume, abandon, snapshot, set_blocked, ask_lag, control_input: any thread.
class route {
public:
    route(route_definition definition, const route_environment& in);
    ~route();
    route(const route&) = delete;
    route& operator=(const route&) = delete;

    // on_ended is called once, from the route's side, when nothing of it runs any more.
    void start(std::function<void()> on_ended);
    // Stops reading, finishes and commits what is in flight within the shutdown timeout, closes.
    void stop();
    // Reads no more; what is in flight is finished. Until resume.
    void pause();
    void resume();
    // The host gives up on it: a plugin call does not come back. The route counts as failed with this cause from now on and its
    // instances are never freed.
    void abandon(std::string cause);
    // What the watchdog sees: "blocked in PLUGIN.FUNCTION"; empty: no longer. Does not change the state.
    void set_blocked(std::string cause);

    // Asks the source how much waits there. `told` is called once, in here or from the route's side: snapshot() has the answer then, or
    // none where the source does not tell, is not connected, or the route ends. A source that answers late keeps `told` waiting.
    void ask_lag(std::function<void()> told);
    // Sends a control to the input. `done` is called once, like `told`. The answer is `retry` if the input is not connected, is busy with
    // an earlier request, or stops first. The route answers `skip_control` itself.
    void control_input(std::string name, std::string request, control_callback done);

    [[nodiscard]] route_snapshot snapshot() const;
    // That of snapshot(), at a fraction of its cost. Any thread.
    [[nodiscard]] route_state state() const;
    [[nodiscard]] const route_definition& definition() const noexcept;

private:
    std::shared_ptr<running_route> running_;  // also held by its coroutine, which may be stuck in a plugin for ever
};

}  // namespace mqb::core
