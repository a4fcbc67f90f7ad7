// queue: a collection whose documents are claimed for a time, which is renewed while they are on their way, and deleted when they are settled.
#pragma once

#include "source.hpp"

namespace mqb::mongodb {

// If the route asks for order, no document is claimed behind one that another connection has claimed, such as that of a crashed host.
class queue final : public source {
public:
    queue(const sdk::context& context, const config& with)
        : host_(context.host()), config_(with), keeps_order_(context.requires_order() && with.pending_first) {}

    void open(const client& with) override;
    void close() noexcept override { unflushed_.merge(held_), settled_.clear(), returned_.clear(); }
    void try_permissions() override { client_->require_actions(config_.collection, {"find", "update", "remove"}); }
    void serve() override;
    std::chrono::milliseconds take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool has(receipt of) const override { return held_.contains(of); }
    void record(receipt of) override { settled_.push(let_go(of)); }
    void give_back(receipt of) override { returned_.push(let_go(of)); }
    void flush() override;
    std::optional<std::uint64_t> lag() override;

private:
    std::int64_t now() const { return static_cast<std::int64_t>(host_.wall() / 1'000'000'000); }
    document not_ours() const;
    document free_ones() const;
    document ours_among(const document& ids) const { return {{"_id", document{{"$in", ids}}}, {"claim_token", token_}}; }
    document taken_among(const document& ids) const { return has_unclaimed_ ? document{{"_id", document{{"$in", ids}}}} : ours_among(ids); }
    document lease() const { return {{"$set", document{{"locked_until", now() + config_.lease.count()}, {"claim_token", token_}}}}; }
    value let_go(receipt of) { return unflushed_.insert(held_.extract(of)).position->second["_id"]; }
    void release(const document& ids);
    document candidates() const;
    bool must_wait_for(value candidate);
    void claim(std::uint32_t count);

    const sdk::host_ref host_;
    const config& config_;
    const bool keeps_order_;
    bool has_reported_wait_ = false;
    const document filter_ = filter_of(config_), order_{{"insert_order", 1}, {"_id", 1}};
    std::string token_;  // of this connection
    const client* client_ = nullptr;
    document_reader reader_{host_, config_};
    std::map<receipt, document> held_;       // {_id}
    std::map<receipt, document> unflushed_;  // no longer held, but still claimed on the server
    document claimed_ = document::array();   // the ids that the last claim tried; competitors may have been faster with some
    document settled_ = document::array(), returned_ = document::array();  // ids, until the next flush
    receipt next_ = 0;
    std::uint32_t fitting_ = UINT32_MAX / 2;  // how many the last batch had room for
    bool was_empty_ = false;
    bool has_unclaimed_ = false;  // a document has no room for a claim, or a validator forbids it
    broker::pace polled_, renewed_;
};

}  // namespace mqb::mongodb
