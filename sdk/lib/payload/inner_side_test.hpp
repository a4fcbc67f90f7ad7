// inner_side: for the tests of such middlewares, what one is lent: a source of given messages and a target that writes down.
#pragma once

#include <mqb/sdk.hpp>
#include <mqb/sdk/testing/handles.hpp>

#include <doctest/doctest.h>

#include <deque>
#include <string>
#include <vector>

namespace mqb::payload::testing {

// A message of the source, as a rule of a payload alone.
struct source_message {
    source_message(std::string bytes) : payload(std::move(bytes)) {}  // NOLINT
    source_message(const char* text) : payload(text) {}               // NOLINT
    std::string payload;
    bool is_null = false;
    sdk::message_id id{};
    std::uint64_t lane = 0;
    std::uint32_t delivery_count = 0;
    std::vector<std::pair<std::string, std::string>> metadata;
};

struct sent_message {
    std::string payload, metadata;  // "~null" for a payload that is null; "key=value key=value"
    sdk::message_id id{};
    std::uint64_t lane = 0;
};

struct inner_side {
    std::deque<std::vector<source_message>> batches;  // none: the receive waits
    std::vector<std::string> settled;                 // "0 1j(why) 2n5"
    int freed = 0, receives = 0;
    sdk::operation<sdk::receive_call> waits;
    bool answers_sends = true;
    std::vector<std::vector<std::string>> sent;  // payloads
    std::vector<sent_message> messages;
    std::deque<sdk::operation<sdk::send_call>> sends;
    int cancelled = 0;
};
inline inner_side* now = nullptr;  // of the test that runs

struct inner_consumer : sdk::consumer {
    inner_consumer(const sdk::context& made, const sdk::no_config&) : consumer(made) {}
    static sdk::promises promise(const sdk::no_config&) {
        return sdk::promises().acknowledges(sdk::settles::message).takes(MQB_NACK).takes(MQB_REJECT);
    }
    sdk::status receive(sdk::receive_call& call) {
        ++now->receives;
        if (now->batches.empty()) return now->waits = call.later(), sdk::status::pending;
        return give(call);
    }
    sdk::status give(sdk::receive_call& call) {
        auto batch = batches_.open();
        for (const source_message& one : now->batches.front()) {
            auto added = one.is_null ? batch->add_null() : batch->add(one.payload);
            if (one.id != sdk::message_id{}) added.id(one.id.data());
            added.lane(one.lane).delivery_count(one.delivery_count);
            for (const auto& [key, value] : one.metadata) added.text(key, value);
        }
        now->batches.pop_front();
        return batch.give(call);
    }
    void settle(sdk::settle_call& call) {
        CHECK((call.raw().call.done != nullptr));  // as every host asks of its callers
        std::string line;
        for (const auto entry : call) {
            line += (line.empty() ? "" : " ") + std::to_string(entry.index());
            if (entry.disposition() == MQB_REJECT) line += 'j';
            if (entry.disposition() == MQB_NACK) line += 'n' + std::to_string(entry.delay_ns());
            if (!entry.reason().empty()) line += "(" + std::string{entry.reason()} + ")";
            entry.ok();
        }
        now->settled.push_back(line);
    }
    void free_batch(void* batch) {
        ++now->freed;
        sdk::batch_pool<>::recycle(batch);
    }
    void cancel(std::uint64_t operation) {
        if (now->waits && now->waits.id() == operation) now->waits.complete(sdk::status::cancelled);
    }
    sdk::batch_pool<> batches_;
};

struct inner_publisher : sdk::publisher {
    inner_publisher(const sdk::context& made, const sdk::no_config&) : publisher(made) {}
    sdk::status send(sdk::send_call& call) {
        auto& payloads = now->sent.emplace_back();
        for (const auto message : call) {
            sent_message& kept = now->messages.emplace_back();
            kept.payload = message.is_null() ? "~null" : std::string{message.text()};
            for (const sdk::metadata_entry& entry : message.metadata())
                kept.metadata += (kept.metadata.empty() ? "" : " ") + std::string{entry.key()} + "=" + sdk::text_form(entry);
            std::copy_n(message.id().data(), kept.id.size(), kept.id.data());
            kept.lane = message.lane();
            payloads.push_back(kept.payload);
            call.done(message.index());
        }
        if (now->answers_sends) return sdk::status::done;
        return now->sends.push_back(call.later()), sdk::status::pending;
    }
    void cancel(std::uint64_t) { ++now->cancelled; }
};

inline const mqb_factory& inner_factory() { return sdk::offer_endpoint<"fake", sdk::no_config, inner_consumer, inner_publisher>::factory; }

// A middleware over such an inner side, on an output or on an input.
struct over_publisher {
    over_publisher(const mqb_factory& middleware, std::string_view with) {
        now = &inner;
        child = {MQB_SIDE_PUBLISHER, 0, {nullptr, 0}, below.raw()};
        above = std::make_unique<sdk::testing::publisher>(middleware, with, MQB_SIDE_PUBLISHER, mqb_list_of(&child, 1, sizeof child));
    }
    ~over_publisher() {
        above.reset();
        now = nullptr;
    }
    inner_side inner;
    sdk::testing::publisher below{inner_factory(), "{}"};
    mqb_child child{};
    std::unique_ptr<sdk::testing::publisher> above;
};
struct over_consumer {
    over_consumer(const mqb_factory& middleware, std::string_view with) {
        now = &inner;
        child = {MQB_SIDE_CONSUMER, 0, {nullptr, 0}, below.raw()};
        above = std::make_unique<sdk::testing::consumer>(middleware, with, mqb_list_of(&child, 1, sizeof child));
    }
    ~over_consumer() {
        above.reset();
        now = nullptr;
    }
    sdk::testing::consumer& up() { return *above; }
    static std::vector<std::string> payloads(sdk::testing::receiving& got) {
        std::vector<std::string> out;
        for (std::uint32_t i = 0; i < got.size(); ++i) out.push_back(got.message(i).payload.data ? got.payload(i) : "~null");
        return out;
    }
    inner_side inner;
    sdk::testing::consumer below{inner_factory(), "{}"};
    mqb_child child{};
    std::unique_ptr<sdk::testing::consumer> above;
};

using words = std::vector<std::string>;

}  // namespace mqb::payload::testing
