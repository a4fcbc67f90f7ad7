// Holds a checkpoint under one key of a store that the host provides.
#pragma once

#include "checkpoint_storage.hpp"

#include <mqb/store.h>
#include <mqb/sdk/instance.hpp>

#include <condition_variable>
#include <memory>

namespace mqb::support {

// Threads: any but the route's, which completes the requests. Errors: disconnected, or bad_config if the store reports that.
class checkpoint_host_store final : public checkpoint_storage {
public:
    checkpoint_host_store(mqb_store& store, std::string key) : store_(&store), key_(std::move(key)) {}

    std::string location() const override { return "the store of checkpoint_store"; }
    std::optional<std::string> load() const override { return apply(MQB_GET, {}); }
    void save(const std::optional<std::string>& text) const override { apply(text ? MQB_PUT : MQB_DELETE, text.value_or("")); }

private:
    static constexpr std::chrono::seconds timeout{10};

    // `self` keeps a request alive until the host completes it, which can be after the caller's timeout.
    struct request : mqb_apply {
        std::shared_ptr<request> self;
        std::string key, value, error;
        mqb_store_entry entry{};
        mqb_outcome outcome{};
        std::optional<std::string> found_value;
        std::mutex mutex;  // guards status
        std::condition_variable completed;
        mqb_status status = MQB_PENDING;
    };

    static request& request_of(mqb_call* call) noexcept { return *static_cast<request*>(reinterpret_cast<mqb_apply*>(call)); }
    static void on_explain(mqb_call* call, std::uint32_t /*index*/, mqb_text text) noexcept { request_of(call).error = sdk::view(text); }
    static void on_found(mqb_apply* raw, std::uint32_t /*index*/, mqb_text /*key*/, const mqb_buffer* value, std::uint64_t /*version*/,
                         std::uint64_t /*expires_in_ns*/) noexcept {
        request_of(&raw->call).found_value = sdk::view(*value);
    }
    static void on_done(mqb_call* call, mqb_status status) noexcept {
        const std::shared_ptr<request> finished = std::move(request_of(call).self);
        const std::lock_guard lock(finished->mutex);
        finished->status = status;
        finished->completed.notify_one();
    }

    template <class Element>
    static mqb_list list_of(Element& element) noexcept {
        mqb_list list{};
        list.first = &element;
        list.count = 1;
        list.stride = sizeof element;
        list.size = sizeof element;
        return list;
    }

    std::shared_ptr<request> start(std::int32_t verb, std::string value) const {
        auto pending = std::make_shared<request>();
        pending->key = key_;
        pending->value = std::move(value);
        pending->entry.verb = verb;
        pending->entry.key = sdk::text_of(pending->key);
        pending->entry.value = sdk::borrowed(pending->value);
        pending->call = {sizeof(mqb_apply), 0, sdk::detail::next_operation(), on_done, on_explain};
        pending->entries = list_of(pending->entry);
        pending->outcomes = list_of(pending->outcome);
        pending->found = on_found;
        pending->self = pending;
        const mqb_status status = store_->table->apply(store_, pending.get());
        if (status != MQB_PENDING) on_done(&pending->call, status);
        return pending;
    }

    std::optional<std::string> apply(std::int32_t verb, std::string value) const {
        const std::shared_ptr<request> pending = start(verb, std::move(value));
        std::unique_lock lock(pending->mutex);
        if (!pending->completed.wait_for(lock, timeout, [&] { return pending->status != MQB_PENDING; })) {
            lock.unlock();
            store_->table->cancel(store_, pending->call.operation);
            throw sdk::disconnected("checkpoint_store: the store did not respond within ", timeout.count(), " s");
        }
        if (pending->status == MQB_OK && pending->outcome.result != MQB_STORE_NOT_DONE) return std::move(pending->found_value);
        const std::string reason = pending->error.empty() ? "the store did not complete the request" : pending->error;
        if (pending->status == MQB_BAD_CONFIG) throw sdk::bad_config("checkpoint_store: ", reason);
        throw sdk::disconnected("checkpoint_store: ", reason);
    }

    mqb_store* store_;
    std::string key_;
};

}  // namespace mqb::support
