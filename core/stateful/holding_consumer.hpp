// holding_consumer: the base of middlewares at an input whose batches are not those of their inner side, and that settle in their own time.
#pragma once

#include "core/chain_links.hpp"
#include "core/middlewares/stage/stage_log.hpp"
#include "core/owned_message.hpp"
#include "core/stateful/attachments.hpp"

namespace mqb::core {

// A batch of the inner side. It is freed with the last one who needs it; what is not settled by then comes again from the source.
struct taken_batch {
    taken_batch(consumer& inner, const receive_call& got) : from(inner), batch(got.batch), messages(got.messages) {}
    taken_batch(const taken_batch&) = delete;
    ~taken_batch() { from.free_batch(batch); }

    consumer& from;
    void* const batch;
    const message_list messages;
};
using taken_ptr = std::shared_ptr<taken_batch>;

struct taken_message {
    taken_ptr in;
    std::uint32_t index = 0;
    [[nodiscard]] const message& get() const noexcept { return in->messages[index]; }
};

// Entries for any number of inner batches, with all that they point to.
class settlements {
public:
    // The index of `like` says nothing.
    void add(const taken_ptr& in, std::uint32_t index, settle_entry like);
    void add(const taken_ptr& in, std::uint32_t index, disposition what, std::string_view reason = {}) {
        add(in, index, {0, what, 0, nullptr, {reason.data(), reason.size()}});
    }
    static errand pass_on(settlements all);

private:
    std::vector<std::pair<taken_ptr, std::vector<settle_entry>>> by_batch_;
    std::vector<std::unique_ptr<std::string>> reasons_;
    std::vector<std::unique_ptr<owned_message>> replies_;
};

// Stands above the ledger of one route. Settlements are accepted at once, as by the ledger: middlewares of plugins count on that.
class holding_consumer : public consumer, protected holding {
public:
    status connect(call& c) final;
    status receive(receive_call& c) final;
    status settle(settle_call& c) final;
    void free_batch(void* batch) final;
    void lanes_done(std::uint64_t token) final { inner_.lanes_done(token); }
    status control(control_call& c) final { return inner_.control(c); }
    void cancel(call& c) final;
    status close(call& c) final { return close_all(c).start_for(c); }
    void listen(event_sink* sink) final { with_.listen(sink); }

protected:
    struct given_batch {
        virtual ~given_batch() = default;
        std::vector<message> messages;
        std::vector<bool> is_settled;
    };
    holding_consumer(consumer& inner, const instance_context& context, std::string name, attachments with);

    // The next batch of the inner side, or what it says instead.
    errand take(receive_call& upper, taken_ptr& into);
    status give(receive_call& upper, std::unique_ptr<given_batch> what);
    void settle_later(errand how);
    void pass_on(settlements all) { settle_later(settlements::pass_on(std::move(all))); }

    timers& clock_;
    stage_log log_;
    attachments with_;
    chain_links* const links_;
    cancellation reading_;   // of the receive
    cancellation deadline_;  // of a stop: work on what was read goes on until then

private:
    // Answers a receive.
    virtual errand fill(receive_call& c) = 0;
    // Each index is one of the batch, and has one final entry at most.
    virtual void settled(given_batch& of, std::span<const settle_entry> entries) = 0;
    virtual void freed(given_batch&) {}
    // Before the close: ends what else it has running.
    virtual errand finish() { co_return status::ok; }
    bool has_messages() const override { return false; }
    void give_back() override {}
    void give_up() final { deadline_.request(); }
    std::size_t settling() const final { return settling_; }
    errand close_all(call& c);
    status run_for(call& c, errand what);

    consumer& inner_;
    alarm_clock turn_;
    call* running_ = nullptr;  // the connect or the receive
    unsigned in_a_row_ = 0;    // batches that were taken for it
    std::size_t settling_ = 0;
    std::vector<std::unique_ptr<given_batch>> given_;
    chain_member<holding> membership_{links_, *this};
};

}  // namespace mqb::core
