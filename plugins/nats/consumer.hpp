// The input. It chooses a reader for core NATS or for JetStream once, and passes the calls of the host on to it.
#pragma once

#include "jetstream_reader.hpp"

#include <mqb/sdk/broker/log_consumer.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::nats {

class consumer final : public broker::log_consumer<receipt> {
public:
    consumer(const sdk::context& made, const config& with);
    ~consumer() override { stop(); }
    static sdk::promises promise(const config& with);
    sdk::status control(sdk::control_call& call);
    void free_batch(void* raw);

private:
    void open() override;
    void close() noexcept override { reader_->close(); }
    void serve() override { reader_->serve(); }
    broker::clock::time_point next_idle_turn() noexcept override { return reader_->next_idle_turn(); }
    pollfd watched() override { return reader_->watched(); }
    void take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override {
        reader_->take(to, receipts, call);
        reader_->origins().keep(to);
    }
    bool is_drained() override { return reader_->is_drained(); }
    bool record(const receipt& of, const sdk::settle_entry& entry) override;
    void reply(const receipt& /*of*/, sdk::message_view request, sdk::message_view response) override { reader_->reply(request, response); }
    void give_back(const receipt& of) override { reader_->give_back(of); }
    void flush() override { reader_->flush(); }
    bool can_run_inline(broker::inline_call /*call*/) noexcept override { return reader_->can_run_inline(); }
    std::optional<std::uint64_t> lag() override { return reader_->lag(); }
    void try_permissions() override { reader_->try_permissions(); }
    void unsubscribe() override { reader_->unsubscribe(); }
    bool can_go_back() const noexcept override { return durable_ != nullptr && durable_->can_go_back(); }
    void go_back(std::span<const sdk::position_gap> gaps) override { durable_->go_back(gaps); }
    std::vector<sdk::commit_mark> exchange_marks(std::span<const sdk::commit_mark> changed) override {
        return durable_->exchange_marks(changed);
    }

    config config_;
    std::unique_ptr<reader> reader_;
    jetstream_reader* durable_ = nullptr;  // reader_, if the server keeps its position
};

}  // namespace mqb::nats
