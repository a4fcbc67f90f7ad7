#include "decision.hpp"

#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::sqlx::shared_state {

namespace {

std::int32_t result_of(const mqb_state_operation& operation, std::uint64_t version) {
    if (operation.verb == MQB_SCAN || operation.verb == MQB_STATE_CLEAR) return MQB_STORE_OK;
    if (version == 0) {
        const bool creates = operation.verb == MQB_PUT || operation.verb == MQB_STATE_ADD;
        const bool checks_absence = operation.verb == MQB_STATE_CHECK && operation.condition == MQB_IF_ABSENT;
        return checks_absence || (creates && operation.condition != MQB_IF_VERSION) ? MQB_STORE_OK : MQB_STORE_ABSENT;
    }
    if (operation.verb == MQB_GET || operation.condition == MQB_ALWAYS) return MQB_STORE_OK;
    return operation.condition == MQB_IF_VERSION && operation.version == version ? MQB_STORE_OK : MQB_STORE_CONFLICT;
}

bool is_required(const mqb_state_operation& operation) {
    if (operation.verb == MQB_GET || (operation.flags & MQB_STATE_OPTIONAL) != 0) return false;
    return operation.verb == MQB_STATE_CHECK || operation.condition != MQB_ALWAYS;
}

std::int64_t sum_of(const stored_row& counter, const mqb_state_operation& addition) {
    if (counter.version == 0) return addition.amount;
    const auto before = sdk::broker::number_in<std::int64_t>(counter.content);
    std::int64_t sum = 0;
    if (!before || __builtin_add_overflow(*before, addition.amount, &sum))
        throw sdk::rejected("a counter in the table ", sdk::view(addition.table), " is damaged");
    return sum;
}

void add_change(mqb_state_operation& operation, const stored_row& before, std::uint64_t new_version, row_changes& changed) {
    stored_row& row = changed.try_emplace(std::pair{sdk::view(operation.table), sdk::view(operation.key)}, before).first->second;
    if (operation.verb == MQB_STATE_ADD) {
        operation.sum = sum_of(row, operation);
        row = {new_version, std::to_string(operation.sum)};
    } else if (operation.verb == MQB_PUT) {
        row = {new_version, std::string(sdk::view(operation.value))};
    } else if (operation.verb == MQB_DELETE) {
        row = {};
    }
    row.verb = operation.verb;
    row.expiry_ns = operation.expiry_ns;
    operation.version_now = row.version;
}

}  // namespace

std::optional<row_changes> decide(std::span<mqb_state_operation> operations, std::span<const stored_row> rows, std::uint64_t new_version) {
    bool commits = true;
    for (std::size_t i = 0; i < operations.size(); ++i) {
        mqb_state_operation& operation = operations[i];
        operation.result = result_of(operation, rows[i].version);
        operation.version_now = rows[i].version;
        if (operation.result != MQB_STORE_OK && is_required(operation)) commits = false;
    }
    row_changes changed;
    for (std::size_t i = 0; i < operations.size(); ++i) {
        mqb_state_operation& operation = operations[i];
        const bool only_reads = operation.verb == MQB_GET || operation.verb == MQB_SCAN || operation.verb == MQB_STATE_CHECK;
        if (only_reads || operation.result != MQB_STORE_OK) continue;
        if (!commits)
            operation.result = MQB_STORE_NOT_DONE;
        else if (operation.verb != MQB_STATE_CLEAR)
            add_change(operation, rows[i], new_version, changed);
    }
    if (!commits) return std::nullopt;
    return changed;
}

}  // namespace mqb::sqlx::shared_state
