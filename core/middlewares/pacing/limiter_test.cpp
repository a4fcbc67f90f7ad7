// The limiter's schedule and both of its sides, on a manual clock.
#include "core/middlewares/hand_source_test.hpp"
#include "core/middlewares/pacing/limited_consumer.hpp"
#include "core/middlewares/pacing/limited_publisher.hpp"
#include "core/middlewares/scripted_publisher_test.hpp"

namespace mqb::core {
namespace {

using part_log = std::vector<std::string>;
constexpr std::uint64_t one_ms = 1'000'000;
constexpr std::uint64_t one_second = 1000 * one_ms;

// Ten messages a second.
struct limited_route {
    explicit limited_route(limited_publisher::settings chosen = {}) : output(sink, limit, chosen, clock, &links) {}
    void run_for(int milliseconds) {
        for (int i = 0; i < milliseconds; ++i) {
            clock.advance_to(clock.now_steady() + one_ms);
            while (box.deliver_all()) {}
        }
    }
    mailbox box;
    manual_timers clock{box};
    chain_links links;
    std::shared_ptr<rate_limit> limit = std::make_shared<rate_limit>(10, std::nullopt);
    hand_source source;
    scripted_publisher sink{clock};
    limited_consumer input{source, limit, clock, &links};
    limited_publisher output;
};

// Of 100 seconds with a backlog, before an output that takes one send at a time.
std::vector<rate_limit::grant> grants_for_backlog(double rate, std::uint64_t latency_ns) {
    rate_limit limit{rate, std::nullopt};
    std::vector<rate_limit::grant> grants;
    for (std::uint64_t now = 0; now < 100 * one_second; now = grants.back().due + latency_ns)
        grants.push_back(limit.reserve({UINT32_MAX, 0}, now));
    return grants;
}

double count_within(std::span<const rate_limit::grant> grants, std::uint64_t duration_ns) {
    double count = 0;
    for (const rate_limit::grant& given : grants) {
        if (given.due - grants.front().due >= duration_ns) break;
        count += given.count;
    }
    return count;
}

TEST_CASE("a rate limit keeps its rate in few grants, also before a slow output, and no second exceeds it by more than the burst") {
    for (const double rate : {0.3, 1.5, 10.0, 1234.567, 5e6})
        for (const std::uint64_t latency : {one_ms, 70 * one_ms, 400 * one_ms}) {
            INFO(rate, " ", latency);
            const auto grants = grants_for_backlog(rate, latency);
            double peak = 0;
            for (std::size_t i = 0; i < grants.size(); ++i) peak = std::max(peak, count_within(std::span{grants}.subspan(i), one_second));
            CHECK(grants.front().due == 0);
            CHECK(grants.size() < 2100);
            CHECK(peak <= rate + std::max(rate / 20, 1.0));
            const double tolerance = latency == 400 * one_ms ? 0.15 : 0.02;  // three such sends start within a second, but take 1.2
            CHECK(count_within(grants, 100 * one_second) == doctest::Approx(100 * rate).epsilon(tolerance));
        }
}

TEST_CASE("idle time earns only the burst, and extreme rates do not overflow") {
    rate_limit limit{10, 3};
    for (const std::uint64_t now : {one_second, 60 * one_second}) {
        CHECK(limit.reserve({100, now}, now).count == 3);
        CHECK(limit.reserve({1, now}, now).due == now + 100 * one_ms);
    }
    rate_limit slow{1e-300, std::nullopt};
    CHECK(slow.reserve({9, 0}, 0).due == 0);
    for (int i = 0; i < 30; ++i) CHECK(slow.reserve({9, 0}, 0).due > one_second);
    CHECK(rate_limit{1e300, std::nullopt}.reserve({512, 0}, one_second).count == 512);
}

TEST_CASE("a limited output sends single messages, and reports each outcome and reason at its index") {
    limited_route route;
    named_send batch{"abc"};
    named_send flush{""};
    route.sink.script = {"d", "a", "r", ""};
    CHECK(route.output.send(batch) == status::pending);
    CHECK(route.output.send(flush) == status::pending);
    route.run_for(200);
    CHECK(route.sink.log == part_log{"a", "b", "c", ""});
    CHECK(route.sink.times == std::vector<std::uint64_t>{0, 100, 200, 200});
    CHECK(batch.results() == "dar");
    CHECK(batch.texts.of(2) == "no r");
    CHECK(flush.answers == std::vector{status::ok});
}

TEST_CASE("a limited output that keeps the retry order starts nothing behind a failed part") {
    limited_route route{{.keeps_retry_order = true, .max_parts = 2}};
    named_send first{"abc"};
    named_send second{"d"};
    named_send third{"e"};
    route.output.send(first);
    route.output.send(second);
    route.run_for(500);
    route.sink.answer("a");
    CHECK(route.output.send(third) == status::ok);
    route.sink.answer("u");
    CHECK(route.sink.log == part_log{"a", "b"});
    CHECK(first.results() + second.results() + third.results() == "auuuu");
    CHECK(first.answers.size() + second.answers.size() == 2);
}

TEST_CASE("a cancelled send of a limited output ends with its part in flight") {
    limited_route route;
    named_send batch{"ab"};
    route.output.send(batch);
    route.output.cancel(batch);
    route.run_for(500);
    CHECK(route.sink.cancelled.size() == 1);
    CHECK(batch.answers.empty());
    route.sink.answer("d");
    CHECK(batch.results() == "du");
    CHECK(batch.answers == std::vector{status::cancelled});
}

TEST_CASE("a stop keeps the rate for its grace period, and returns the rest") {
    limited_route route{{.stop_grace_ns = 150 * one_ms}};
    named_send batch{"abcd"};
    route.sink.script = {"d", "d"};
    route.output.send(batch);
    route.links.end_pauses();
    route.run_for(100);
    CHECK(batch.results() == "dduu");
    CHECK(batch.answers == std::vector{status::cancelled});
}

TEST_CASE("a limited input reads only what may pass, and nothing after a cancel") {
    limited_route route;
    named_receive request;
    route.source.script = {"a", "b"};
    CHECK(route.input.receive(request) == status::ok);
    CHECK(route.input.receive(request) == status::pending);
    route.run_for(99);
    CHECK(request.answers.empty());
    route.run_for(1);
    CHECK(request.letters() == "b");
    route.input.receive(request);
    route.links.end_pauses();
    route.input.cancel(request);
    route.run_for(1);
    CHECK(request.answers == std::vector{status::ok, status::cancelled});
    CHECK(route.source.asked == std::vector<std::uint32_t>{1, 1});
}

}  // namespace
}  // namespace mqb::core
