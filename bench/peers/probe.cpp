// Fills, watches and verifies a queue for bench.py.
//
//   bench_probe KIND PORT NAME create|remove|rewind
//   bench_probe KIND PORT NAME wait COUNT                  until the queue has so many messages
//   bench_probe KIND PORT NAME send COUNT BYTES RATE FIRST  RATE 0 is unlimited; the ids begin at FIRST
//   bench_probe KIND PORT NAME receive COUNT BYTES [SENT]   verifies COUNT distinct messages, or any COUNT out of SENT
//   bench_probe KIND PORT NAME watch COUNT BYTES MS         samples the count, for at most MS after the first message
//
// The last two print "ready", "first" when they have received a message, and a JSON report, each on a line.
//
// A message carries the time at which it was due, so a sender that falls behind adds to the latency (an open loop).
// Negative ids are warm-up messages. The rest of a message comes from the file messages-BYTES, which real_messages.py writes.
#include "queues.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <span>
#include <stdexcept>
#include <thread>
#include <utility>
#include <vector>

namespace {

using mqb::bench::queue;
using std::chrono::nanoseconds;
using std::chrono::steady_clock;

constexpr std::string_view id_key = R"({"id":)", due_key = R"(,"due":)";
constexpr std::chrono::seconds patience{15};
constexpr std::chrono::milliseconds sample_interval{15};

class message_pool {
public:
    explicit message_pool(std::size_t bytes) : bytes_(bytes) {
        const std::string path = "messages-" + std::to_string(bytes);
        std::ifstream file(path);
        for (parts one; std::getline(file, one.with.key, '\t'); all_.push_back(one)) {
            for (auto& [name, value] : one.with.headers) std::getline(std::getline(file, name, '\t'), value, '\t');
            std::getline(file, one.body);
        }
        if (all_.empty()) throw std::runtime_error("cannot read " + path);
    }

    const mqb::bench::envelope& fill(std::string& payload, std::int64_t id, std::int64_t due) const {
        const parts& chosen = all_[static_cast<std::size_t>(id) % all_.size()];
        payload.assign(id_key).append(std::to_string(id)).append(due_key).append(std::to_string(due)).append(",");
        payload.append(chosen.body, 0, bytes_ - payload.size() - 2).append(R"("})");
        return chosen.with;
    }

private:
    struct parts {
        mqb::bench::envelope with;
        std::string body;
    };

    std::size_t bytes_;
    std::vector<parts> all_;
};

void send(queue& to, std::int64_t count, std::size_t bytes, std::int64_t rate, std::int64_t first) {
    if (rate == 0 || rate > 1000) to.expect_load();
    const message_pool pool(bytes);
    const auto began = steady_clock::now();
    std::string payload;
    for (std::int64_t n = 0; n < count; ++n) {
        const auto due = began + nanoseconds(rate == 0 ? 0 : n * 1'000'000'000 / rate);
        std::this_thread::sleep_until(due);
        const auto& with = pool.fill(payload, first + n, due.time_since_epoch().count());
        to.send(payload, with);
    }
    to.flush();
}

// Verifies and counts the messages that arrive.
class tally {
public:
    tally(std::size_t sent, std::size_t bytes) : latencies_(sent, -1), bytes_(bytes), pool_(bytes) {}

    void operator()(std::string_view payload) {
        last_ = steady_clock::now();
        if (!std::exchange(has_any_, true)) std::cout << "first" << std::endl;
        std::int64_t id = 0, due = 0;
        if (payload.size() == bytes_) {
            const char* const end = payload.data() + bytes_;
            const char* const after_id = std::from_chars(payload.data() + id_key.size(), end, id).ptr;
            std::from_chars(after_id + due_key.size(), end, due);
        }
        pool_.fill(expected_, id, due);
        if (id < 0) return;
        if (payload != expected_ || std::cmp_greater_equal(id, latencies_.size())) return void(++damaged_);
        std::int64_t& latency = latencies_[static_cast<std::size_t>(id)];
        if (latency >= 0) return void(++repeated_);
        latency = last_.time_since_epoch().count() - due;
        ++distinct_;
    }
    // The first fifth includes the sender's connecting. No message may arrive after this call.
    std::int64_t percentile(std::size_t percent) {
        const std::span<std::int64_t> steady = std::span(latencies_).subspan(latencies_.size() / 5);
        const auto place = steady.begin() + static_cast<std::ptrdiff_t>(steady.size() * percent / 100);
        std::ranges::nth_element(steady, place);
        return *place;
    }
    [[nodiscard]] bool is_stalled() const { return steady_clock::now() - last_ > patience; }
    [[nodiscard]] std::int64_t distinct() const { return distinct_; }
    [[nodiscard]] std::int64_t repeated() const { return repeated_; }
    [[nodiscard]] std::int64_t damaged() const { return damaged_; }

private:
    std::vector<std::int64_t> latencies_;  // by id
    std::size_t bytes_;
    message_pool pool_;
    std::int64_t distinct_ = 0, repeated_ = 0, damaged_ = 0;
    bool has_any_ = false;
    std::string expected_;
    steady_clock::time_point last_ = steady_clock::now();
};

void receive(queue& from, std::int64_t count, tally seen, bool counts_repeats) {
    const auto missing = [&] { return std::max<std::int64_t>(count - seen.distinct() - (counts_repeats ? seen.repeated() : 0), 0); };
    from.subscribe();
    std::cout << "ready" << std::endl;
    while (missing() > 0 && !seen.is_stalled()) from.receive(std::ref(seen));
    std::cout << R"({"missing":)" << missing() << R"(,"repeated":)" << seen.repeated() << R"(,"damaged":)" << seen.damaged()
              << R"(,"p50_ns":)" << seen.percentile(50) << R"(,"p99_ns":)" << seen.percentile(99) << '}' << std::endl;
}

std::int64_t next_count(queue& target, tally& seen, std::int64_t count) {
    const auto due = steady_clock::now() + sample_interval;
    if (target.stores_messages()) {
        std::this_thread::sleep_until(due);
        return target.size();
    }
    while (seen.distinct() < count && steady_clock::now() < due) target.receive(std::ref(seen));
    return seen.distinct();
}

// A sample is the monotonic time in nanoseconds and the count. There are none before the first message.
// It also ends when the count has stopped growing.
void watch(queue& target, std::int64_t count, tally seen, std::chrono::milliseconds limit) {
    if (!target.stores_messages()) target.subscribe();
    std::cout << "ready" << std::endl;
    std::string samples;
    auto deadline = steady_clock::time_point::max();
    auto grown_at = steady_clock::now();
    for (std::int64_t arrived = 0; arrived < count && steady_clock::now() < std::min(deadline, grown_at + patience);) {
        const std::int64_t before = std::exchange(arrived, next_count(target, seen, count));
        if (arrived <= 0) continue;
        const auto now = steady_clock::now();
        if (arrived > before) grown_at = now;
        if (samples.empty()) deadline = now + limit;
        samples += samples.empty() ? "[" : ",[";
        samples += std::to_string(now.time_since_epoch().count()) + ',' + std::to_string(arrived) + ']';
    }
    std::cout << R"({"damaged":)" << seen.damaged() << R"(,"samples":[)" << samples << "]}" << std::endl;
}

}  // namespace

int main(int argc, char** argv) try {
    std::signal(SIGPIPE, SIG_IGN);
    const std::vector<std::string> words(argv + 1, argv + argc);
    const auto number = [&](std::size_t at) { return std::stoll(words.at(at)); };
    const auto size = [&](std::size_t at) { return std::stoull(words.at(at)); };
    const std::unique_ptr<queue> it = mqb::bench::connect(words.at(0), std::stoi(words.at(1)), words.at(2));
    if (words.at(3) == "create") it->create();
    while (words[3] == "wait" && it->size() < number(4)) std::this_thread::sleep_for(std::chrono::milliseconds(20));
    if (words[3] == "send") send(*it, number(4), size(5), number(6), number(7));
    const bool is_partial = words.size() > 6;
    if (words[3] == "receive") receive(*it, number(4), tally(size(is_partial ? 6 : 4), size(5)), is_partial);
    if (words[3] == "watch") watch(*it, number(4), tally(size(4), size(5)), std::chrono::milliseconds(number(6)));
    if (words[3] == "remove") it->remove();
    if (words[3] == "rewind") it->rewind();
    std::_Exit(0);  // the clients' threads are still running
} catch (const std::exception& error) {
    std::cerr << "bench_probe: " << error.what() << '\n';
    return 1;
}
