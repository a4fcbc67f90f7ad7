// Cases of exactly-once delivery: consumers that give stamps, and publishers that commit them.
#include "redelivering.hpp"

#include <mqb/sdk/committed_set.hpp>

#include <random>

namespace mqb::conformance::cases {
namespace {

constexpr rule gives_stamps{
    "stamp.h", "GIVES_STAMPS: each message has its own stamp, the same at each delivery, and no floor passes an unsettled message."};
constexpr rule commits_stamps{"stamp.h",
                              "COMMITS_STAMPS: a committed stamp is skipped and a new one is written. A missing stamp, or a known id with "
                              "another digest, is refused."};

sdk::stamp required_stamp(const letter& message) {
    const auto stamp = sdk::stamp_of(sdk::metadata_view(sdk::borrowed(message.metadata)));
    if (!stamp) fail(gives_stamps, "a message has no valid stamp");
    return *stamp;
}

// What a redelivery must not change.
std::string identity_of(sdk::stamp stamp) {
    stamp.begin = {};
    stamp.floor = {};
    return std::string(sdk::stamp_writer().encode(stamp));
}

void require_distinct(const sdk::stamp& first, const sdk::stamp& second) {
    if (first.kind != second.kind || first.log != second.log || first.incarnation != second.incarnation) return;
    if (first.is_id()) {
        require(sdk::id_key_of(first) != sdk::id_key_of(second), gives_stamps, "two messages have the same id");
        return;
    }
    sdk::committed_set committed;
    committed.add(first);
    require(!committed.contains(second), gives_stamps, "the interval or the floor of one message covers another that is unsettled");
}

// The identities of unsettled messages, by payload.
std::map<std::string, std::string> checked_identities(const std::vector<batch>& batches) {
    std::map<std::string, std::string> identities;
    std::vector<sdk::stamp> earlier;
    for (const batch& delivery : batches) {
        for (const received& message : delivery.messages) {
            const sdk::stamp stamp = required_stamp(message.what);
            for (const sdk::stamp& other : earlier) {
                require_distinct(stamp, other);
                require_distinct(other, stamp);
            }
            earlier.push_back(stamp);
            identities[message.what.payload.value_or("")] = identity_of(stamp);
        }
    }
    return identities;
}

// Sends stamped messages, and compares what arrives with what was new.
class stamped_output {
public:
    explicit stamped_output(stage& scene) : stage_(scene) {
        if (!scene.request_role(MQB_SIDE_PUBLISHER, MQB_COMMITS_STAMPS)) skip("COMMITS_STAMPS is not declared");
        if (scene.round_trips() && scene.q().consumer_first) reader_ = &scene.open_consumer();
        publisher_ = &scene.open_publisher();
    }

    letter repeated(const sdk::stamp& stamp) {
        letter message = stage_.next_letter();
        message.metadata += meta_entry(MQB_STAMP_TYPE, MQB_STAMP_KEY, sdk::stamp_writer().encode(stamp));
        return message;
    }
    letter fresh(const sdk::stamp& stamp) {
        letter message = repeated(stamp);
        stage_.fed.push_back(message.payload.value_or(""));
        return message;
    }
    void deliver(const std::vector<letter>& messages) { publisher_->deliver(messages); }
    void restart() {
        publisher_->close();
        publisher_ = &stage_.open_publisher();
    }
    void require_refusal(const letter& message, const std::string& description) {
        sending send = publisher_->start_send({message});
        const auto outcomes = publisher_->finish(send, stage_.q().patience);
        require(outcomes.at(0).result == MQB_REFUSED, commits_stamps, description + " was not refused");
    }
    void require_fresh_only() {
        if (!stage_.round_trips()) skip("the suite cannot read what was written");
        consumer& reader = reader_ != nullptr ? *reader_ : stage_.open_consumer();
        auto written = reader.consume(stage_.fed.size(), stage_.q().patience);
        for (const batch& more : reader.consume(1, stage_.q().quiet)) written.push_back(more);
        stage_.require_exactly_fed(written, commits_stamps);
    }

private:
    stage& stage_;
    publisher* publisher_ = nullptr;
    consumer* reader_ = nullptr;
};

// The destination may still have the stamps of an earlier run.
std::string unused_stamp_name() { return "conformance-" + std::to_string(std::random_device()()); }

sdk::stamp part_of(sdk::stamp whole, std::string_view path) {
    whole.parts = path;
    return whole;
}

}  // namespace

void stamps_given(stage& s) {
    if (!s.request_role(MQB_SIDE_CONSUMER, MQB_GIVES_STAMPS)) skip("GIVES_STAMPS is not declared");
    constexpr std::uint32_t count = 5;
    consumer& first = acknowledging(s, count);
    require(first.acknowledges(), gives_stamps, "GIVES_STAMPS is declared without ACKNOWLEDGES");
    auto batches = got_from(s, first, count);
    const auto identities = checked_identities(batches);
    for (batch& delivery : batches) first.free_batch(delivery);
    must_redeliver(s, first);
    consumer& second = s.reopen(first);
    batches = got_from(s, second, count);
    require(checked_identities(batches) == identities, gives_stamps, "a redelivered message has a different stamp");
    for (const batch& delivery : batches) second.settle_all(delivery);
}

void stamps_positions(stage& s) {
    stamped_output output(s);
    const std::string log = unused_stamp_name();
    const auto at = [&log](std::uint64_t offset, std::uint64_t floor = 0) {
        return sdk::position_stamp(log, "first", offset, offset + 1, floor);
    };
    output.deliver({output.fresh(at(5, 2)), output.repeated(at(5)), output.fresh(part_of(at(6), "sameaaaa"))});
    output.restart();
    output.deliver({output.repeated(at(1)), output.fresh(at(2)), output.repeated(at(5))});
    output.deliver({output.repeated(part_of(at(6), "sameaaaa")), output.fresh(part_of(at(6), "samebaaa"))});
    output.deliver({output.fresh(sdk::position_stamp(log + "-other", "first", 5, 6, 0))});
    output.deliver({output.fresh(sdk::position_stamp(log, "second", 5, 6, 0))});
    sdk::stamp replay = at(0);
    replay.flags = MQB_STAMP_REPLAY;
    output.deliver({output.fresh(replay), output.repeated(replay)});
    output.require_refusal(s.next_letter(), "a message without a stamp");
    output.require_fresh_only();
}

void stamps_ids(stage& s) {
    stamped_output output(s);
    const std::string prefix = unused_stamp_name();
    const auto id = [&prefix](const char* name, const char* payload = "same") {
        return sdk::id_stamp(prefix + name, payload, std::chrono::hours(1));
    };
    output.deliver({output.fresh(id("a")), output.repeated(id("a")), output.fresh(part_of(id("b"), "sameaaaa"))});
    output.restart();
    output.deliver({output.repeated(id("a")), output.repeated(part_of(id("b"), "sameaaaa")), output.fresh(part_of(id("b"), "samebaaa"))});
    output.require_refusal(output.repeated(id("a", "changed")), "a known id with another digest");
    output.require_fresh_only();
}

}  // namespace mqb::conformance::cases
