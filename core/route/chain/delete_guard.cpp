#include "core/route/chain/delete_guard.hpp"

#include "core/captured_change.hpp"
#include "core/route/chain/screening_publisher.hpp"
#include "core/table_marker.hpp"
#include "core/tombstone.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

class delete_guard final : public screening_publisher {
public:
    delete_guard(std::unique_ptr<publisher> output, std::vector<std::string> keys)
        : screening_publisher(std::move(output)), keys_(std::move(keys)) {}

private:
    // A tombstone differs from a row by its payload, so the output decides about it.
    [[nodiscard]] bool is_hidden_delete(const message& outgoing) const noexcept {
        const captured_operation operation = operation_in(outgoing.metadata);
        return operation.removes_rows() && std::ranges::contains(keys_, operation.key) &&
               !is_tombstone(outgoing.payload, outgoing.metadata) && !is_table_marker(outgoing);
    }

    // Most routes never see a delete, so a send without one is not copied.
    [[nodiscard]] std::uint32_t first_to_screen(const message_list& outgoing) const override {
        std::uint32_t index = 0;
        while (index < outgoing.count && !is_hidden_delete(outgoing.copy(index))) ++index;
        return index;
    }

    verdict screen(const message& outgoing) override {
        if (!is_hidden_delete(outgoing)) return {};
        return {.refusal =
                    "this output would write a captured delete or truncate like a row; use one that applies deletes or keeps metadata, set "
                    "format: debezium on the capture, or test the operation in a filter (see docs/details/mirrors-in-detail.md#deletions)"};
    }

    const std::vector<std::string> keys_;
};

}  // namespace

std::unique_ptr<publisher> refusing_deletes(std::unique_ptr<publisher> output, std::vector<std::string> keys) {
    return std::make_unique<delete_guard>(std::move(output), std::move(keys));
}

}  // namespace mqb::core
