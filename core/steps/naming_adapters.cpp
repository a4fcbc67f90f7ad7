// Names a step in its own errors. An error is its own if no other part has failed meanwhile, or if it begins with the step's type.
#include "core/errand.hpp"
#include "core/passing.hpp"
#include "core/send_relays.hpp"
#include "core/steps/step_adapter.hpp"
#include "core/steps/step_keys.hpp"

#include <map>

namespace mqb::core {

namespace {

class naming_consumer final : public passing_consumer {
public:
    naming_consumer(consumer& inner, std::shared_ptr<const step_keys> keys) : passing_consumer(inner), keys_(std::move(keys)) {}

    // Settles through the step, which passes the failures of later parts on, at once or later.
    status settle_through(consumer& step, settle_call& request) {
        owes_failure_ = owes_failure_ || has_failed_settlement(request.entries);
        const bool was_forwarding = std::exchange(is_forwarding_, true);
        const status answer = step.settle(request);
        is_forwarding_ = was_forwarding;
        return answer;
    }

    status settle(settle_call& request) override {
        if (!has_failed_settlement(request.entries)) return inner_.settle(request);
        if (!is_forwarding_) return settle_with_place(request).start_for(request);
        owes_failure_ = false;
        return inner_.settle(request);
    }

    void cancel(call& request) override {
        const auto copy = copies_.find(&request);
        inner_.cancel(copy == copies_.end() ? request : *copy->second);
    }

private:
    errand settle_with_place(settle_call& request) {
        std::vector<settle_entry> entries(request.entries.count);
        std::vector<std::string> reasons(entries.size());
        for (std::uint32_t index = 0; index < entries.size(); ++index) {
            entries[index] = request.entries.copy(index);
            const std::string_view reason = entries[index].reason;
            if (!is_failed_settlement(entries[index]) || reason.empty()) continue;
            if (owes_failure_ && !reason.starts_with(keys_->error_prefix)) continue;
            reasons[index] = keys_->placed(reason);
            entries[index].reason = {reasons[index].data(), reasons[index].size()};
        }
        errand_call<settle_call> copy;
        copy.batch = request.batch;
        copy.entries = std::span<const settle_entry>{entries};
        copy.outcomes = request.outcomes;
        copies_[&request] = &copy;
        const status answer = co_await copy.started(inner_.settle(copy)).ended();
        copies_.erase(&request);
        std::swap(request.texts, copy.texts);
        co_return answer;
    }

    const std::shared_ptr<const step_keys> keys_;
    std::map<const call*, call*> copies_;
    bool is_forwarding_ = false;
    bool owes_failure_ = false;  // the step has taken a failure of a later part without passing it on at once
};

class named_consumer final : public passing_consumer {
public:
    named_consumer(consumer& step, naming_consumer& naming) : passing_consumer(step), naming_(naming) {}
    status settle(settle_call& request) override { return naming_.settle_through(inner_, request); }

private:
    naming_consumer& naming_;
};

// Behind the step, it counts the sends with a failure. In front of it, it adds the place.
class naming_publisher final : public passing_publisher {
public:
    explicit naming_publisher(publisher& inner) : passing_publisher(inner) {}
    naming_publisher(publisher& step, const naming_publisher& behind, std::shared_ptr<const step_keys> keys)
        : passing_publisher(step), behind_(&behind), keys_(std::move(keys)) {}

    status send(send_call& request) override {
        send_relay& copy = sends_.take(*this, request);
        copy.start_mark = behind_ ? behind_->failures_ : 0;
        const status answer = inner_.send(copy);
        if (answer != status::pending) on_completion(copy);
        return answer;
    }

    void cancel(call& request) override { inner_.cancel(sends_.inner_call(request)); }

    void on_completion(send_relay& copy) {
        send_call& request = *copy.upper;
        if (!copy.texts.empty()) ++failures_;
        copy.texts.each([&](std::uint32_t index, std::string_view text) {
            request.texts.set(index, is_own_error(copy, index, text) ? keys_->placed(text) : std::string{text});
        });
        sends_.release(copy);
    }

private:
    [[nodiscard]] bool is_own_error(const send_relay& copy, std::uint32_t index, std::string_view text) const {
        if (!behind_ || text.empty()) return false;
        if (index < copy.outcomes.count && !is_failed_send(copy.outcomes[index])) return false;
        return behind_->failures_ == copy.start_mark || text.starts_with(keys_->error_prefix);
    }

    const naming_publisher* const behind_ = nullptr;
    const std::shared_ptr<const step_keys> keys_;
    send_relays<naming_publisher> sends_;
    std::uint64_t failures_ = 0;
};

}  // namespace

step_adapters<consumer> naming_adapters(consumer& inner, const instance_context& context) {
    auto naming = std::make_unique<naming_consumer>(inner, context.keys);
    const auto make_outer = [behind = naming.get()](consumer& step) { return std::make_unique<named_consumer>(step, *behind); };
    return {std::move(naming), make_outer};
}

step_adapters<publisher> naming_adapters(publisher& inner, const instance_context& context) {
    auto counting = std::make_unique<naming_publisher>(inner);
    const auto make_outer = [behind = counting.get(), keys = context.keys](publisher& step) {
        return std::make_unique<naming_publisher>(step, *behind, keys);
    };
    return {std::move(counting), make_outer};
}

}  // namespace mqb::core
