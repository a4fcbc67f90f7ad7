// order_by [MESSAGES]: what `order_by` with `concurrency: 8` gains over one send at a time, in batches of 64, on an output that takes 1 ms
// for each send and as many sends at once as it gets. It fails where a message of a key arrives before an earlier one is done, or is
// missing. Prints messages per second of both, and their ratio.
#include "core/route.hpp"
#include "core/timers.hpp"

#include <boost/asio/io_context.hpp>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <vector>

namespace {

using namespace mqb::core;
namespace asio = boost::asio;

constexpr std::uint32_t keys = 500;
constexpr std::uint32_t batch_size = 64;
constexpr std::uint64_t send_ns = 1'000'000;

// In the id of a message: the key it has, and its number among those of the key, from 1 on: an id of zeros is none.
struct mark {
    std::uint64_t key, number;
};
mark mark_of(const message& m) {
    mark out{};
    std::memcpy(&out, m.id.data(), sizeof out);
    return out;
}

[[noreturn]] void wrong(const char* what) {
    std::fprintf(stderr, "%s\n", what);
    std::exit(1);
}

class marked_source final : public consumer {
public:
    explicit marked_source(std::uint64_t total) : left_(total), next_(keys) {}
    status connect(call&) override { return status::ok; }
    status receive(receive_call& c) override {
        const auto n = static_cast<std::uint32_t>(std::min<std::uint64_t>(left_, c.max_messages));
        if (n == 0) return status::end;
        left_ -= n;
        auto* batch = new std::vector<message>(n);
        for (message& m : *batch) {
            seed_ = seed_ * 6364136223846793005u + 1442695040888963407u;
            const std::uint64_t key = (seed_ >> 33) % keys;
            const mark its{key, ++next_[key]};
            std::memcpy(m.id.data(), &its, sizeof its);
            m.payload = {payload_, sizeof payload_, nullptr};
        }
        c.messages = message_list{std::span<const message>{*batch}};
        c.batch = batch;
        return status::ok;
    }
    status settle(settle_call& c) override {
        for (std::uint32_t i = 0; i < c.entries.count; ++i) c.outcomes[i].set(settle_result::ok);
        return status::ok;
    }
    void free_batch(void* batch) override { delete static_cast<std::vector<message>*>(batch); }
    void cancel(call&) override {}
    status close(call&) override { return status::ok; }
    void listen(event_sink*) override {}

private:
    std::uint8_t payload_[200]{};
    std::uint64_t left_, seed_ = 1;
    std::vector<std::uint64_t> next_;
};

// What came, over a whole run.
struct arrivals {
    std::vector<std::uint64_t> next = std::vector<std::uint64_t>(keys);
    std::vector<std::uint32_t> open = std::vector<std::uint32_t>(keys);  // sends under way with messages of the key
    std::uint64_t count = 0, sends = 0;
};

class slow_output final : public publisher {
public:
    slow_output(timers& clock, arrivals& seen) : clock_(clock), seen_(seen) {}
    ~slow_output() override {
        for (answer* a : spare_) delete a;
    }
    status connect(call&) override { return status::ok; }
    status send(send_call& c) override {
        if (c.messages.empty()) return status::ok;
        std::vector<std::uint64_t> its;
        for (std::uint32_t i = 0; i < c.messages.count; ++i) {
            const mark m = mark_of(c.messages[i]);
            if (seen_.open[m.key] != 0) wrong("a message of a key was sent before an earlier one was done");
            if (++seen_.next[m.key] != m.number) wrong("the messages of a key came out of order");
            its.push_back(m.key);
        }
        seen_.count += its.size();
        ++seen_.sends;
        std::ranges::sort(its);
        its.erase(std::unique(its.begin(), its.end()), its.end());
        for (const std::uint64_t key : its) ++seen_.open[key];
        answer* a = spare_.empty() ? new answer : spare_.back();
        if (!spare_.empty()) spare_.pop_back();
        a->self = this;
        a->to = &c;
        a->keys_of = std::move(its);
        a->deliver = [](mail& m) noexcept {
            auto& due = static_cast<answer&>(m);
            for (const std::uint64_t key : due.keys_of) --due.self->seen_.open[key];
            due.self->spare_.push_back(&due);
            send_call& to = *due.to;
            for (std::uint32_t i = 0; i < to.outcomes.count; ++i) to.outcomes[i].set(send_result::done);
            to.done(to, status::ok);
        };
        clock_.wait_until(clock_.now_steady() + send_ns, *a);
        return status::pending;
    }
    void cancel(call&) override {}
    status close(call&) override { return status::ok; }
    void listen(event_sink*) override {}

private:
    struct answer : timer {
        slow_output* self = nullptr;
        send_call* to = nullptr;
        std::vector<std::uint64_t> keys_of;
    };
    timers& clock_;
    arrivals& seen_;
    std::vector<answer*> spare_;
};

class bench_factory final : public endpoint_factory {
public:
    std::uint64_t total = 0;
    arrivals seen;
    [[nodiscard]] std::uint32_t sides() const noexcept override { return consumer_side | publisher_side; }
    [[nodiscard]] std::string_view schema() const noexcept override { return "{}"; }
    [[nodiscard]] result<promises> promise(std::string_view, side which) const override {
        promises p;
        p.flags = which == consumer_side ? promises::acknowledges | promises::finite : promises::concurrent | promises::ordered;
        p.dispositions = which == consumer_side ? bit(disposition::ack) : 0;
        return p;
    }
    asio::awaitable<result<std::unique_ptr<consumer>>> make_consumer(instance_context, std::string) override {
        co_return std::unique_ptr<consumer>{std::make_unique<marked_source>(total)};
    }
    asio::awaitable<result<std::unique_ptr<publisher>>> make_publisher(instance_context context, std::string) override {
        co_return std::unique_ptr<publisher>{std::make_unique<slow_output>(context.clock, seen)};
    }
};

class errors final : public logger {
public:
    [[nodiscard]] log_level lowest() const noexcept override { return log_level::error; }
    void write(log_level, std::string_view, std::string_view, std::string_view text) noexcept override {
        std::fprintf(stderr, "%.*s\n", static_cast<int>(text.size()), text.data());
    }
};

struct measured {
    double per_second, per_send;
};

measured run(std::uint64_t total, std::uint32_t concurrency) {
    CustomEndpointFactory endpoints;
    CustomMiddlewareFactory middlewares;
    auto factory = std::make_shared<bench_factory>();
    factory->total = total;
    endpoints.add("bench", factory);
    errors log;
    asio::io_context io{1};
    route_definition d;
    d.name = "bench";
    d.input = {"bench", "{}", "input", {}, {}};
    d.output = {"bench", "{}", "output", {}, {}};
    d.batch_size = batch_size;
    d.drain = true;
    d.concurrency = concurrency;
    d.send_window = 1;
    if (concurrency > 1) d.order_by = [](const message& m) { return mark_of(m).key; };
    route r{d, {endpoints, middlewares, log, io.get_executor()}};
    const auto begin = std::chrono::steady_clock::now();
    r.start([] {});
    io.run();
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begin;
    const auto s = r.snapshot();
    if (s.state != route_state::completed || s.totals.delivered != total || !s.totals.is_exact() || factory->seen.count != total)
        wrong("the route did not deliver what it received, once each");
    return {static_cast<double>(total) / took.count(), static_cast<double>(total) / static_cast<double>(factory->seen.sends)};
}

}  // namespace

int main(int count, char** words) {
    const std::uint64_t total = count > 1 ? std::strtoull(words[1], nullptr, 10) : 1'000'000;
    const measured one = run(total, 1), many = run(total, 8);
    std::printf("order_by, %llu messages of %u keys in batches of %u, an output that takes 1 ms for a send\n",
                static_cast<unsigned long long>(total), keys, batch_size);
    std::printf("  one send at a time       %9.0f messages a second, %5.1f a send\n", one.per_second, one.per_send);
    std::printf("  concurrency 8, order_by  %9.0f messages a second, %5.1f a send\n", many.per_second, many.per_send);
    std::printf("  ratio                    %9.1f   bound 5\n", many.per_second / one.per_second);
}
