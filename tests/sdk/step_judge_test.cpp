// Tests step_judge, and through it failure_history.
#include <mqb/base/step_judge.hpp>

#include <doctest/doctest.h>

#include <random>

namespace {

using mqb::base::step_judge;

step_judge::message_id numbered_id(unsigned number) { return {static_cast<std::uint8_t>(number), static_cast<std::uint8_t>(number >> 8U)}; }

bool is_blamed_for_failure(step_judge& judge, unsigned number) { return !judge.judge_failure(numbered_id(number)).has_value(); }

}  // namespace

TEST_CASE("a step blames nothing while nothing succeeds, and backs off for up to five seconds") {
    step_judge judge;
    judge.note_success(numbered_id(1));
    std::chrono::nanoseconds backoff{};
    for (int round = 0; round < 100; ++round) {
        const std::chrono::nanoseconds next = judge.judge_failure(numbered_id(2)).value_or(std::chrono::nanoseconds{-1});
        REQUIRE(next >= backoff);
        backoff = next;
    }
    CHECK(backoff == std::chrono::seconds{5});
}

TEST_CASE("a step blames the third failure beside a success, until the failure spreads") {
    step_judge judge;
    CHECK_FALSE(is_blamed_for_failure(judge, 1));
    judge.note_success(numbered_id(2));
    CHECK_FALSE(is_blamed_for_failure(judge, 1));
    CHECK(is_blamed_for_failure(judge, 1));
    CHECK_FALSE(is_blamed_for_failure(judge, 3));
    CHECK_FALSE(is_blamed_for_failure(judge, 1));
}

TEST_CASE("a server that fails half of its requests uses up the attempts of hardly any message") {
    constexpr int max_attempts = 3;
    step_judge judge;
    std::mt19937 chance{7};  // NOLINT(cert-msc32-c, cert-msc51-cpp, bugprone-random-generator-seed): the test must be repeatable
    int given_up = 0;
    for (unsigned number = 0; number < 1000; ++number) {
        int attempts = 0;
        while (attempts < max_attempts && chance() % 2 == 0) {
            attempts += is_blamed_for_failure(judge, number) ? 1 : 0;
            judge.note_success(numbered_id(60'000));
        }
        if (attempts < max_attempts) judge.note_success(numbered_id(number));
        given_up += attempts == max_attempts ? 1 : 0;
    }
    CHECK(given_up <= 1);  // three failures in a row would be 125
}

TEST_CASE("a step refuses a message at its second verdict") {
    step_judge judge;
    CHECK(judge.judge_refusal(numbered_id(1)));
    judge.note_success(numbered_id(2));
    CHECK(judge.judge_refusal(numbered_id(1)));
    CHECK(judge.judge_refusal(numbered_id(1)));
    CHECK_FALSE(judge.judge_refusal(numbered_id(1)));
}
