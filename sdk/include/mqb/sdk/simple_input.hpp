// The base of an input that takes and acknowledges one message at a time.
#pragma once

#include <mqb/sdk/batch_pool.hpp>
#include <mqb/sdk/blocking_consumer_edge.hpp>

#include <algorithm>
#include <chrono>
#include <exception>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace mqb::sdk {

// The receipt of a source that takes no acknowledgements.
struct no_receipt {};

namespace detail {

template <class Receipt>
class acknowledger {
public:
    virtual ~acknowledger() = default;
    // Returns when the source has recorded that the message is done. Throws `rejected` if the receipt is no longer valid.
    virtual void ack(Receipt& receipt) = 0;
};

template <>
class acknowledger<no_receipt> {
public:
    virtual ~acknowledger() = default;
    virtual void ack(no_receipt& /*receipt*/) {}
};

template <class T>
struct simple_input_instance;

}  // namespace detail

// A `Receipt` is whatever acknowledges a message, and may own a resource. The receipts of a connection are destroyed before the next
// connect() and before the members of the derived class, and none is used after the connection is lost.
// Errors: a function reports a lost connection with any exception but retry_later, rejected and bad_config.
// Threads: one for each instance, on which every function runs. They may block and need no locks.
template <class Config, class Receipt = no_receipt>
class simple_input : public blocking_consumer, public detail::acknowledger<Receipt> {
public:
    struct delivery {
        std::string payload;
        Receipt receipt = {};
        metadata_block metadata{};
        std::string defect{};  // if set, the record is malformed, and the route dead-letters it with this reason
    };

    simple_input(const context& context, Config settings) : blocking_consumer(context), settings_(std::move(settings)) {}

    // At least once if there are receipts, in any order after a crash. Hide this to declare more.
    static promises promise(const Config& /*settings*/) {
        return has_receipts ? promises().acknowledges(settles::message).keeps_position().redelivers_late() : promises();
    }

    // Does the whole set-up, at the start and after each lost connection.
    virtual void connect() = 0;
    // Takes the next message, or returns nothing. It may wait up to `wait` for one, but need not. A `wait` of 0 means no waiting.
    virtual std::optional<delivery> next(std::chrono::milliseconds wait) = 0;
    // Returns an unacknowledged message to the source. Without this, the source must take it back when the connection ends.
    virtual void give_back(Receipt& /*receipt*/) {}
    // The number of messages that wait at the source.
    virtual std::optional<std::uint64_t> lag() { return std::nullopt; }

    [[nodiscard]] const Config& settings() const noexcept { return settings_; }

    // ---- for the edge ----
    using simple_input_base = simple_input;

    status receive(receive_call& call, std::chrono::milliseconds slice) {
        const std::chrono::milliseconds wait = std::min(slice, wait_);
        const clock::time_point start = clock::now();
        auto batch = batches_.open();
        receipt_lists_.push_back(&batch->extra);
        if (!error_) attempt([&] { fill(*batch, call, wait, start); });
        if (batch->size() > 0) {  // an error waits for the next call
            note_activity();
            return batch.give(call);
        }
        receipt_lists_.pop_back();
        if (error_) std::rethrow_exception(is_connected_ ? std::exchange(error_, nullptr) : error_);
        if (!empty_since_) empty_since_ = start;
        if (call.drains() && start - *empty_since_ >= quiet_before_end) return status::end;
        std::this_thread::sleep_until(start + wait);
        wait_ = std::min(wait_ * 2, max_wait);
        return status::pending;
    }

    void settle(settle_call& call) {
        receipt_list& receipts = batches_.of(call)->extra;
        note_activity();  // a source that limits its unacknowledged messages may have more now
        if (!is_connected_ && error_) call.explain(reason_of(error_));  // why the receipts are gone
        try {
            for (const settle_entry entry : call) acknowledge(receipts[entry.index()], entry);
        } catch (...) {
            if (!is_lost_connection()) throw;
            lose_connection(std::current_exception());
            for (const settle_entry entry : call)
                if (entry.outcome() != MQB_SETTLE_OK) entry.gone();
            throw;
        }
    }

    void free_batch(void* batch) {
        receipt_list& receipts = batches_.of(batch)->extra;
        for (std::optional<Receipt>& receipt : receipts)
            if (receipt) return_to_source(*receipt);
        receipts.clear();
        std::erase(receipt_lists_, &receipts);
        batches_.recycle(batch);
    }

    status control(control_call& call) {
        if (call.name() != "lag") return status::unsupported;
        std::optional<std::uint64_t> waiting;
        if (!error_ && is_connected_) attempt([&] { waiting = lag(); });
        if (!waiting) return error_ ? call.fail(status::retry, "the source is not available") : status::unsupported;
        call.answer(join("{\"messages\":", *waiting + (surplus_ ? 1U : 0U), '}'));
        return status::done;
    }

private:
    template <class T>
    friend struct detail::simple_input_instance;
    using clock = std::chrono::steady_clock;
    using receipt_list = std::vector<std::optional<Receipt>>;  // by message; none once it is acknowledged or lost
    using batch_type = typename batch_pool<receipt_list>::batch_type;

    static constexpr bool has_receipts = !std::same_as<Receipt, no_receipt>;
    // Acknowledgements wait for the same thread, so a wait is short while the source is active.
    static constexpr std::chrono::milliseconds min_wait{1};
    static constexpr std::chrono::milliseconds max_wait{50};
    // If a server pushes its messages, one empty result does not show that it has no more.
    static constexpr std::chrono::milliseconds quiet_before_end{500};
    static constexpr std::chrono::seconds notable_block{1};

    // The time limit keeps a slow source from delaying the messages that it has already given.
    void fill(batch_type& batch, const receive_call& call, std::chrono::milliseconds wait, clock::time_point start) {
        if (surplus_) add(batch, *surplus_);
        surplus_.reset();
        while (batch.takes(call)) {
            std::optional<delivery> taken = take(batch.size() == 0 ? wait : std::chrono::milliseconds(0), start);
            if (!taken) return;
            // Without a receipt, a stop would lose a message that is held back.
            if (has_receipts && !batch.takes(call, taken->payload.size())) {
                surplus_.emplace(std::move(*taken));
                return;
            }
            add(batch, *taken);
            if (clock::now() >= start + max_wait) return;
        }
    }

    // Many clients take a wait of 0 for no limit. Their timeout then looks like a lost connection, so its error names the wait.
    std::optional<delivery> take(std::chrono::milliseconds wait, clock::time_point start) {
        try {
            return next(wait);
        } catch (...) {
            const auto blocked = std::chrono::floor<std::chrono::seconds>(clock::now() - start);
            if (blocked < notable_block || !is_lost_connection()) throw;
            throw disconnected(reason_of(std::current_exception()), " (`next` blocked for ", blocked.count(), " s with a `wait` of ",
                               wait.count(), " ms)");
        }
    }

    // If it throws, the batch and the receipt are unchanged.
    static void add(batch_type& batch, delivery& taken) {
        added_message added = batch.add(taken.payload);
        try {
            added.metadata(taken.metadata.view());
            if (!taken.defect.empty()) added.text(MQB_META_BROKEN_KEY, taken.defect);
            batch.extra.emplace_back(std::move(taken.receipt));
        } catch (...) {
            batch.pop();
            throw;
        }
    }

    void acknowledge(std::optional<Receipt>& receipt, const settle_entry& entry) {
        if (!receipt) return entry.gone();
        try {
            if (entry.disposition() == MQB_NACK)  // only if promise() declares it
                give_back(*receipt);
            else
                this->ack(*receipt);
            entry.ok();
        } catch (const failure& error) {
            if (error.answer != status::rejected) throw;
            entry.gone();
        }
        receipt.reset();
    }

    // If that fails, only the end of the connection can return the message.
    void return_to_source(Receipt& receipt) {
        try {
            give_back(receipt);
        } catch (const std::exception& error) {
            lose_connection(std::make_exception_ptr(disconnected("cannot give a message back: ", std::string_view(error.what()))));
        }
    }

    // Leaves an error to the next receive.
    template <class Work>
    void attempt(const Work& work) {
        try {
            work();
        } catch (const std::bad_alloc&) {  // a message may have been taken, and only a new connection brings it back
            lose_connection(std::make_exception_ptr(disconnected("out of memory")));
        } catch (...) {
            error_ = std::current_exception();
            if (is_lost_connection()) lose_connection(error_);
        }
    }

    // Classifies the exception that is being handled.
    static bool is_lost_connection() {
        try {
            throw;
        } catch (const failure& error) { return error.answer == status::disconnected; } catch (const std::bad_alloc&) {
            return false;
        } catch (...) { return true; }
    }

    static std::string reason_of(const std::exception_ptr& cause) {
        try {
            std::rethrow_exception(cause);
        } catch (const std::exception& error) { return error.what(); } catch (...) {
            return "an unknown exception";
        }
    }

    // The source redelivers what was not acknowledged.
    void lose_connection(std::exception_ptr cause) {
        is_connected_ = false;
        error_ = std::move(cause);
        for (receipt_list* receipts : receipt_lists_)
            for (std::optional<Receipt>& receipt : *receipts) receipt.reset();
        surplus_.reset();
    }

    void note_activity() noexcept {
        wait_ = min_wait;
        empty_since_.reset();
    }

    Config settings_;
    batch_pool<receipt_list> batches_;
    std::vector<receipt_list*> receipt_lists_;  // of the batches in use
    std::optional<delivery> surplus_;           // taken from the source, but too large for the last batch
    bool is_connected_ = false;
    std::exception_ptr error_;  // for the next receive; the cause of a lost connection stays until connect()
    std::chrono::milliseconds wait_ = min_wait;
    std::optional<clock::time_point> empty_since_;
};

namespace detail {

// The author's class, with the bookkeeping around its connection.
template <class T>
struct simple_input_instance : T {
    using T::T;
    using base = typename T::simple_input_base;

    void connect() override {
        base::lose_connection(nullptr);
        T::connect();
        base::is_connected_ = true;
        base::note_activity();
    }

    // Without this function, the host expects no acknowledgements.
    void settle(settle_call& call) requires(base::has_receipts) { base::settle(call); }

    void disconnect() {
        if (base::surplus_) base::return_to_source(base::surplus_->receipt);
        base::surplus_.reset();
        if constexpr (requires(T & self) { self.disconnect(); }) T::disconnect();
    }
};

template <class T>
concept is_simple_input = requires {
    typename T::simple_input_base;
};

template <class T>
requires std::derived_from<T, blocking_consumer> && is_simple_input<T>
struct edge_of<T> : blocking_consumer_edge<simple_input_instance<T>> {
};

}  // namespace detail

}  // namespace mqb::sdk
