#include "host/tools/peek/unsettled_input.hpp"

#include "core/passing.hpp"
#include "host/server/routes/passing_factory.hpp"

#include <utility>

namespace mqb::host {

namespace {

// Freeing a batch returns its messages, which the next receive would get again.
class unsettled_consumer final : public core::passing_consumer {
public:
    unsettled_consumer(std::unique_ptr<core::consumer> source, std::uint32_t max_batches)
        : passing_consumer(*source), source_(std::move(source)), max_batches_(max_batches) {}

    core::status connect(core::call& call) override {
        return_batches();
        return source_->connect(call);
    }
    core::status receive(core::receive_call& call) override {
        // The route holds fewer than the limit when it asks, so only a kept batch can exceed it.
        if (max_batches_ != 0 && !batches_.empty()) return core::status::end;
        return source_->receive(call);
    }
    core::status settle(core::settle_call& call) override {
        for (std::uint32_t index = 0; index < call.outcomes.count; ++index) call.outcomes[index].set(core::settle_result::ok);
        return core::status::ok;
    }
    void free_batch(void* batch) override { batches_.push_back(batch); }
    core::status close(core::call& call) override {
        return_batches();
        return source_->close(call);
    }
    void listen(core::event_sink* sink) override { source_->listen(sink); }

private:
    void return_batches() {
        for (void* const batch : std::exchange(batches_, {})) source_->free_batch(batch);
    }

    std::unique_ptr<core::consumer> source_;
    std::uint32_t max_batches_;  // 0: no limit
    std::vector<void*> batches_;
};

class unsettled_factory final : public passing_factory {
public:
    using passing_factory::passing_factory;

    boost::asio::awaitable<core::result<std::unique_ptr<core::consumer>>> make_consumer(core::instance_context context,
                                                                                        std::string config) override {
        const auto promises = inner_->promise(config, core::consumer_side);
        if (!promises) co_return promises.error();
        auto creation = inner_->make_consumer(std::move(context), std::move(config));
        auto source = co_await std::move(creation);
        if (!source) co_return source.error();
        co_return std::unique_ptr<core::consumer>{
            std::make_unique<unsettled_consumer>(std::move(*source), promises->max_unsettled_batches)};
    }
};

}  // namespace

std::shared_ptr<core::endpoint_factory> never_settling(std::shared_ptr<core::endpoint_factory> inner) {
    return std::make_shared<unsettled_factory>(std::move(inner));
}

}  // namespace mqb::host
