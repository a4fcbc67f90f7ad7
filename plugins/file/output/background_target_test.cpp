// Sends that wait for the writer thread.
#include "testing/test_host.hpp"

#include <sched.h>

#include <latch>

namespace {

namespace testing = mqb::file::testing;

// One message. Its completion waits for `may_return`, so a test can start other sends while the writer is busy.
struct held_send : testing::call<mqb_send> {
    held_send(mqb_publisher* to, std::uint64_t operation, std::string text) : payload(std::move(text)) {
        message.payload = mqb::sdk::borrowed(payload);
        messages = mqb_list_of(&message, 1, sizeof message);
        outcomes = mqb_list_of(&outcome, 1, sizeof outcome);
        head().operation = operation;
        head().done = [](mqb_call* raw, mqb_status) {
            auto& self = *reinterpret_cast<held_send*>(raw);
            self.is_done.count_down();
            self.may_return.wait();
        };
        REQUIRE(to->table->send(to, this) == MQB_PENDING);
    }
    std::int32_t result() {
        may_return.count_down();
        is_done.wait();
        return outcome.result;
    }

    std::string payload;
    mqb_message message{};
    mqb_outcome outcome{};
    std::latch is_done{1}, may_return{1};
};

bool is_limited_to_one_cpu() noexcept {
    cpu_set_t allowed;
    return ::sched_getaffinity(0, sizeof allowed, &allowed) == 0 && CPU_COUNT(&allowed) == 1;
}

}  // namespace

TEST_CASE("a small send behind a large one keeps its place, and does not overtake a failure" * doctest::skip(is_limited_to_one_cpu())) {
    const testing::scratch dir;
    const std::string large(100'000, 'x');
    std::optional<held_send> first, second, third;  // they outlive the writer thread
    testing::publisher_under_test file(R"({"format":"lines","path":")" + dir / "out" + R"("})");
    REQUIRE(file.connect().empty());
    std::optional<testing::file_size_limit> limit;
    SUBCASE("the disk has room") {}
    SUBCASE("the disk is full") { limit.emplace(1000); }

    first.emplace(file.handle, 1, large);
    first->is_done.wait();
    second.emplace(file.handle, 2, "small");
    third.emplace(file.handle, 3, "cancelled");
    file.handle->table->cancel(file.handle, 3);
    const std::vector results{first->result(), second->result(), third->result()};
    const bool is_full = limit.has_value();
    limit.reset();
    CHECK(results == std::vector<std::int32_t>{is_full ? MQB_UNSENT : MQB_DONE, is_full ? MQB_UNSENT : MQB_DONE, MQB_UNSENT});
    CHECK(testing::content_of(dir / "out") == (is_full ? "" : large + "\nsmall\n"));
}

TEST_CASE("with one CPU, a large send is written on the caller's thread") {
    // The affinity ends with this thread.
    std::async(std::launch::async, [] {
        cpu_set_t one{};
        CPU_SET(static_cast<std::size_t>(::sched_getcpu()), &one);
        REQUIRE(::sched_setaffinity(0, sizeof one, &one) == 0);
        const testing::scratch dir;
        const std::string large(100'000, 'x');
        testing::publisher_under_test file(R"({"format":"lines","path":")" + dir / "out" + R"("})");
        REQUIRE(file.connect().empty());
        CHECK(file.send({large}) == MQB_OK);
        CHECK_FALSE(file.was_pending);
        CHECK(testing::content_of(dir / "out") == large + "\n");
    }).get();
}
