#include "core/route/delete_guard.hpp"

#include "core/captured_change.hpp"
#include "core/route/screening_publisher.hpp"
#include "core/table_marker.hpp"
#include "core/tombstone.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

class delete_screen final : public screening_publisher {
public:
    delete_screen(std::unique_ptr<publisher> output, std::vector<std::string> keys)
        : screening_publisher(std::move(output)), keys_(std::move(keys)) {}

    // A tombstone differs from a row by its payload, so the output decides about it.
    [[nodiscard]] bool is_hidden_delete(const message& outgoing) const noexcept {
        const captured_operation operation = operation_in(outgoing.metadata);
        return operation.removes_rows() && std::ranges::contains(keys_, operation.key) &&
               !is_tombstone(outgoing.payload, outgoing.metadata) && !is_table_marker(outgoing);
    }

private:
    verdict screen(const message& outgoing) override {
        if (!is_hidden_delete(outgoing)) return {};
        return {.refusal =
                    "this output would write a captured delete or truncate like a row; use one that applies deletes or keeps metadata, set "
                    "format: debezium on the capture, or test the operation in a filter (see docs/deletions.md)"};
    }

    const std::vector<std::string> keys_;
};

// Most routes never see a delete, so a send without one is not copied.
class delete_guard final : public publisher {
public:
    delete_guard(std::unique_ptr<publisher> output, std::vector<std::string> keys)
        : output_(*output), screen_(std::move(output), std::move(keys)) {}

    status connect(call& request) override { return screen_.connect(request); }
    status send(send_call& request) override {
        for (std::uint32_t index = 0; index < request.messages.count; ++index)
            if (screen_.is_hidden_delete(request.messages.copy(index))) return screen_.send(request);
        return output_.send(request);
    }
    status control(control_call& request) override { return screen_.control(request); }
    void cancel(call& request) override { screen_.cancel(request); }
    status close(call& request) override { return screen_.close(request); }
    void listen(event_sink* sink) override { screen_.listen(sink); }

private:
    publisher& output_;  // owned by screen_
    delete_screen screen_;
};

}  // namespace

std::unique_ptr<publisher> refusing_deletes(std::unique_ptr<publisher> output, std::vector<std::string> keys) {
    return std::make_unique<delete_guard>(std::move(output), std::move(keys));
}

}  // namespace mqb::core
