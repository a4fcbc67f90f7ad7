// Cases that kill the plugin's process. Each runs in three processes, one after the other: the first stores messages and ends normally,
// the second is killed, and the third looks for what must have survived. The first one tells a loss from a queue in memory.
#include "../catalog.hpp"
#include "../child.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>
#include <boost/json/value_to.hpp>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <set>
#include <thread>

namespace mqb::conformance::cases {

namespace {

using payload_set = std::set<std::string>;
using steady_clock = std::chrono::steady_clock;

constexpr auto retry_pause = 100ms;
constexpr std::uint32_t stream_length = 6;
constexpr const char* kept_in_memory = "not verified, because the messages do not outlive a process that ends normally";

// How a process tells the next one about payloads.
void leave_note(const stage& s, const char* name, const payload_set& payloads) {
    std::ofstream(s.where.scratch + "/kit-" + name) << boost::json::serialize(boost::json::value_from(payloads));
}

payload_set read_note(const stage& s, const char* name) {
    std::ifstream file(s.where.scratch + "/kit-" + name);
    const std::string text{std::istreambuf_iterator<char>(file), {}};
    const auto payloads = boost::json::value_to<std::vector<std::string>>(boost::json::parse(text));
    return {payloads.begin(), payloads.end()};
}

// Returns whether any payload of the batch was among them.
bool cross_off(payload_set& payloads, const batch& arrived) {
    std::size_t erased = 0;
    for (const received& message : arrived.messages) erased += payloads.erase(message.what.payload.value_or(""));
    return erased != 0;
}

// Other cases report what fails without a kill.
template <class Work>
void before_kill(Work work) {
    try {
        work();
    } catch (const failure& failed) { skip("not verified, because of a failure before the kill: " + failed.reason); }
}

void require_store_between_sides(const stage& s) {
    if (s.q().consumer_listens || s.q().sends_wait_for_consumer) skip("nothing stores the messages between the sides");
}

void store_and_end(stage& s, std::uint32_t count) {
    before_kill([&] {
        if (s.q().consumer_first) s.open_consumer();
        s.feed(std::min(count, s.q().feed));
        s.finish();
    });
    leave_note(s, "stored", {s.fed.begin(), s.fed.end()});
}

// A server may need time to notice that the killed process has gone.
template <class Instance>
void connect_after_kill(Instance& instance, steady_clock::time_point deadline) {
    for (;; std::this_thread::sleep_for(retry_pause)) {
        operation& call = instance.start_connect();
        if (!call.wait(std::chrono::ceil<std::chrono::milliseconds>(deadline - steady_clock::now()))) instance.cancel(call.id());
        if (call.answer(instance.q().patience) == MQB_OK) return;
        require(steady_clock::now() < deadline, rules::after_kill,
                std::string(call.what()) + " returned " + call.why() + " after the kill");
    }
}

// Receives and acknowledges as a host does, so that an error is followed by another attempt.
class restarted_input {
public:
    explicit restarted_input(stage& s) : input_(s.make_consumer()) { connect_after_kill(input_, steady_clock::now() + s.q().reconnect); }

    // Nothing at the deadline, or at the end of the source.
    std::optional<batch> next(steady_clock::time_point deadline) {
        for (; steady_clock::now() < deadline; std::this_thread::sleep_for(retry_pause)) {
            operation& call = input_.start_receive();
            if (!call.wait(std::chrono::ceil<std::chrono::milliseconds>(deadline - steady_clock::now()))) input_.cancel(call.id());
            const mqb_status status = call.answer(input_.q().patience);
            if (std::optional<batch> arrived = input_.take(call)) return acknowledged(std::move(*arrived));
            if (status == MQB_END) break;
            if (status == MQB_DISCONNECTED) connect_after_kill(input_, deadline);
        }
        return std::nullopt;
    }

private:
    // A receipt may have expired; the message then comes again, which is allowed.
    batch acknowledged(batch arrived) {
        std::vector<wanted> all(arrived.size());
        for (std::uint32_t index = 0; index < all.size(); ++index) all[index].index = index;
        if (input_.slots().settle != nullptr) input_.settle(arrived, all);
        input_.free_batch(arrived);
        return arrived;
    }

    consumer& input_;
};

std::string lost_text(const payload_set& lost, std::size_t owed, const char* which) {
    return "lost: " + std::to_string(lost.size()) + " of the " + std::to_string(owed) + " messages that were " + which +
           " when the process was killed, such as \"" + lost.begin()->substr(0, 60) + '"';
}

// Acknowledges one batch of the stored messages, and dies with the next.
[[noreturn]] void receive_and_die(stage& s) {
    payload_set owed = read_note(s, "stored");
    before_kill([&] {
        consumer& input = s.open_consumer();
        if (s.round_trips()) s.feed(1);  // its arrival ends the wait if the stored ones are gone
        s.close_feeder();
        bool has_acknowledged = false;
        for (auto wait = s.q().patience; auto arrived = input.receive(wait, 2); wait = has_acknowledged ? s.q().patience : s.q().quiet) {
            payload_set rest = owed;
            const bool has_stored = cross_off(rest, *arrived);
            if (has_stored && has_acknowledged) {
                leave_note(s, "owed", owed);
                die();
            }
            input.settle_all(*arrived);
            input.free_batch(*arrived);
            owed = std::move(rest);
            has_acknowledged = has_acknowledged || has_stored;
        }
        if (has_acknowledged) skip("not verified, because the source delivered only one batch");
    });
    skip(kept_in_memory);
}

void receive_unacknowledged(stage& s) {
    payload_set missing = read_note(s, "owed");
    const std::size_t owed = missing.size();
    const auto deadline = steady_clock::now() + s.q().reconnect;
    restarted_input input(s);
    while (!missing.empty()) {
        const std::optional<batch> arrived = input.next(deadline);
        if (!arrived) fail(rules::after_kill, lost_text(missing, owed, "not acknowledged"));
        cross_off(missing, *arrived);
    }
}

[[noreturn]] void send_and_die(stage& s) {
    std::vector<letter> letters(std::min(stream_length, s.q().feed));
    payload_set confirmed;
    for (letter& one : letters) {
        one = s.next_letter();
        confirmed.insert(one.payload.value_or(""));
    }
    leave_note(s, "owed", confirmed);
    before_kill([&] { s.open_publisher().deliver(letters); });
    die();
}

void receive_confirmed(stage& s) {
    payload_set stored = read_note(s, "stored");
    payload_set missing = read_note(s, "owed");
    const std::size_t owed = missing.size();
    const letter last = s.next_letter();
    payload_set awaited{last.payload.value_or("")};
    publisher& output = s.make_publisher();
    connect_after_kill(output, steady_clock::now() + s.q().reconnect);
    output.deliver({last});
    output.flush();
    output.close();

    restarted_input input(s);
    while (!missing.empty() || !awaited.empty()) {
        const bool seems_in_memory = awaited.empty() && !stored.empty() && missing.size() == owed;
        const std::optional<batch> arrived = input.next(steady_clock::now() + (seems_in_memory ? s.q().quiet : s.q().patience));
        if (!arrived) break;
        for (payload_set* const payloads : {&stored, &missing, &awaited}) cross_off(*payloads, *arrived);
    }
    if (!stored.empty() && missing.size() == owed) skip(kept_in_memory);
    if (!missing.empty()) fail(rules::confirmed, lost_text(missing, owed, "DONE"));
    require(awaited.empty(), rules::confirmed, "a message that was sent after the kill did not arrive");
}

}  // namespace

void kill_consumer(stage& s) {
    if (s.process() == 1) receive_and_die(s);
    if (s.process() == 2) return receive_unacknowledged(s);
    if (!s.has_consumer()) skip("there is no consumer side");
    if ((promises_of(s.recipe_for(MQB_SIDE_CONSUMER)).flags & MQB_ACKNOWLEDGES) == 0) skip("ACKNOWLEDGES is not declared");
    if (!s.can_feed()) skip("the suite cannot feed the source");
    if (!s.q().redelivers) skip("conformance.json: redelivers is false");
    require_store_between_sides(s);
    store_and_end(s, stream_length);
}

void kill_publisher(stage& s) {
    if (s.process() == 1) send_and_die(s);
    if (s.process() == 2) return receive_confirmed(s);
    if (!s.round_trips()) skip("no consumer can read what the publisher has sent");
    if ((promises_of(s.recipe_for(MQB_SIDE_PUBLISHER)).flags & MQB_UNCONFIRMED) != 0) skip("UNCONFIRMED is declared");
    if (s.q().consumer_first) skip("conformance.json: consumer_first is true");
    require_store_between_sides(s);
    store_and_end(s, 1);
}

}  // namespace mqb::conformance::cases
