#include "decision.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace mqb::sqlx::shared_state {

namespace {

mqb_state_operation operation_on(std::string_view key, std::int32_t verb, std::int32_t condition = MQB_ALWAYS, std::uint64_t version = 0) {
    mqb_state_operation operation{};
    operation.key = {key.data(), key.size()};
    operation.verb = verb;
    operation.condition = condition;
    operation.version = version;
    operation.amount = 2;
    return operation;
}

}  // namespace

TEST_CASE("a failed condition of a state transaction prevents every write, unless it is optional") {
    std::vector operations{operation_on("a", MQB_PUT), operation_on("fence", MQB_STATE_CHECK, MQB_IF_VERSION, 5)};
    const std::vector rows{stored_row{}, stored_row{6}};
    CHECK_FALSE(decide(operations, rows, 9).has_value());
    CHECK(operations[0].result == std::int32_t{MQB_STORE_NOT_DONE});
    CHECK(operations[1].result == std::int32_t{MQB_STORE_CONFLICT});
    operations[1].flags = MQB_STATE_OPTIONAL;
    CHECK(decide(operations, rows, 9).value().size() == 1);
    CHECK(operations[0].version_now == 9);
}

TEST_CASE("an absent key fails a state transaction only if a condition needs it") {
    const auto commits = [](std::int32_t verb, std::int32_t condition) {
        std::vector operations{operation_on("a", verb, condition, 5)};
        const std::vector<stored_row> rows(1);
        return decide(operations, rows, 9).has_value();
    };
    CHECK(commits(MQB_DELETE, MQB_ALWAYS));
    CHECK(commits(MQB_PUT, MQB_IF_ABSENT));
    CHECK(commits(MQB_STATE_CHECK, MQB_IF_ABSENT));
    CHECK_FALSE(commits(MQB_DELETE, MQB_IF_VERSION));
    CHECK_FALSE(commits(MQB_STATE_CHECK, MQB_ALWAYS));
}

TEST_CASE("additions to a state counter accumulate, and a renewal keeps the version") {
    std::vector operations{operation_on("a", MQB_STATE_ADD), operation_on("a", MQB_STATE_ADD), operation_on("b", MQB_RENEW)};
    std::vector<stored_row> rows(3, stored_row{5, "-1"});
    const row_changes changed = decide(operations, rows, 9).value();
    CHECK(changed.begin()->second.content == "3");
    CHECK(changed.rbegin()->second.verb == std::int32_t{MQB_RENEW});
    CHECK(changed.rbegin()->second.version == 5);
    rows[0].content = "x";
    CHECK_THROWS(decide(operations, rows, 9));
}

}  // namespace mqb::sqlx::shared_state
