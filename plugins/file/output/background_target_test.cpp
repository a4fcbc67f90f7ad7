// Sends that wait for the writer thread.
#include "testing/sync_under_test.hpp"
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
    testing::publisher_under_test file(R"({"format":"lines","fsync":"off","path":")" + dir / "out" + R"("})");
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
        testing::publisher_under_test file(R"({"format":"lines","fsync":"off","path":")" + dir / "out" + R"("})");
        REQUIRE(file.connect().empty());
        CHECK(file.send({large}) == MQB_OK);
        CHECK_FALSE(file.was_pending);
        CHECK(testing::content_of(dir / "out") == large + "\n");
    }).get();
}

TEST_CASE("if one file of a template fails, the sends that were written together are all taken back") {
    const testing::scratch dir;
    testing::sync_under_test syncs;
    const std::string large(100'000, 'x');
    std::optional<held_send> first, second, third, fourth;
    testing::publisher_under_test files(R"({"format":"lines","path":0})");
    files.host.rendered = [&dir](std::string_view payload) { return dir / (payload.size() > 1 ? "large" : "small"); };
    REQUIRE(files.connect().empty());
    const testing::file_size_limit full(1000);

    first.emplace(files.handle, 1, "1");
    first->is_done.wait();
    second.emplace(files.handle, 2, "2");
    third.emplace(files.handle, 3, large);
    fourth.emplace(files.handle, 4, "4");
    CHECK(std::vector{first->result(), second->result(), third->result(), fourth->result()} ==
          std::vector<std::int32_t>{MQB_DONE, MQB_UNSENT, MQB_AGAIN, MQB_UNSENT});
    CHECK(testing::content_of(dir / "small") == "1\n");
    CHECK(files.send({"2"}) == MQB_OK);
    CHECK(testing::content_of(dir / "small") == "1\n2\n");
}

TEST_CASE("the sends that arrive during a sync share the next one, and fail with it") {
    for (const bool is_templated : {false, true}) {
        for (const int error : {0, EIO}) {
            const testing::scratch dir;
            testing::sync_under_test syncs;
            std::optional<held_send> first, second, third;
            testing::publisher_under_test file(R"({"format":"lines","path":)" + (is_templated ? "0" : '"' + dir / "out" + '"') + "}");
            file.host.rendered = [&dir](std::string_view payload) { return dir / (payload == "other" ? "other" : "out"); };
            REQUIRE(file.connect().empty());
            if (is_templated) REQUIRE(file.send({"other", "0"}) == MQB_OK);
            const std::string before = testing::content_of(dir / "out");
            const std::size_t earlier_syncs = syncs.descriptors().size();

            syncs.hold();
            first.emplace(file.handle, 1, "1");
            syncs.wait_for(earlier_syncs + 1);
            second.emplace(file.handle, 2, "2");
            third.emplace(file.handle, 3, "3");
            CHECK_FALSE(first->is_done.try_wait());
            syncs.fail_next(error);
            syncs.let_go();
            const std::int32_t expected = error == 0 ? MQB_DONE : MQB_UNSENT;
            CHECK(std::vector{first->result(), second->result(), third->result()} ==
                  std::vector<std::int32_t>{MQB_DONE, expected, expected});
            CHECK(syncs.descriptors().size() == earlier_syncs + 2);
            CHECK(testing::content_of(dir / "out") == before + (error == 0 ? "1\n2\n3\n" : "1\n"));
        }
    }
}
