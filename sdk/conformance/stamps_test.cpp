// The cases of stamps on a log in memory, which has one fault at a time.
#include <mqb/conformance/run.hpp>
#include <mqb/sdk/committed_set.hpp>
#include <mqb/sdk/metadata_writer.hpp>

#include <doctest/doctest.h>

#include <sstream>

namespace {
namespace stamped_log {

namespace sdk = mqb::sdk;

enum class fault : std::uint8_t { none, no_stamp, early_floor, new_incarnation, forgets, high_water_mark, ignores_parts, ignores_digest };

// Each case runs in a process of its own, with one consumer and one publisher at a time.
struct log_state {
    fault flaw = fault::none;
    std::vector<std::string> records;
    std::size_t next = 0;
    std::string incarnation;
    bool commits_stamps = false;
    std::map<std::string, sdk::committed_set> positions;
    std::map<sdk::stamp_hash, sdk::stamp_hash> digests;
} state;

struct delivery {
    mqb_message message{};
    sdk::metadata_block metadata;
};

bool commit(const sdk::stamp& stamp) {
    if (stamp.is_id()) return state.digests.emplace(sdk::id_key_of(stamp), stamp.digest).second;
    sdk::committed_set& log = state.positions[sdk::join(stamp.log, "/", stamp.incarnation)];
    if (!stamp.is_replay()) return log.add(stamp);
    if (log.has_written(stamp.end)) return false;
    log.add_replay(stamp);
    return true;
}

std::int32_t append(const mqb_message& message) {
    if (state.commits_stamps) {
        auto stamp = sdk::stamp_of(sdk::metadata_view(message.metadata));
        if (!stamp) return MQB_REFUSED;
        if (state.flaw == fault::high_water_mark) stamp->floor = stamp->begin;
        if (state.flaw == fault::ignores_parts) stamp->parts = {};
        if (state.flaw == fault::ignores_digest) stamp->digest = {};
        if (!commit(*stamp)) return stamp->is_id() && state.digests[sdk::id_key_of(*stamp)] != stamp->digest ? MQB_REFUSED : MQB_DONE;
    }
    state.records.emplace_back(sdk::view(message.payload));
    return MQB_DONE;
}

mqb_status send(mqb_publisher*, mqb_send* call) {
    for (std::uint32_t i = 0; i < call->messages.count; ++i)
        mqb_outcome_at(&call->outcomes, i)->result = append(*mqb_message_at(&call->messages, i));
    return MQB_OK;
}

void free_publisher(mqb_publisher*) {
    if (state.flaw != fault::forgets) return;
    state.positions.clear();
    state.digests.clear();
}

mqb_status receive(mqb_consumer*, mqb_receive* call) {
    if (state.next == state.records.size()) return MQB_END;
    const std::size_t offset = state.next++;
    const std::size_t floor = state.flaw == fault::early_floor ? offset : 0;
    auto* const batch = new delivery;
    if (state.flaw != fault::no_stamp)
        sdk::stamp_writer().write(batch->metadata, sdk::position_stamp("log", state.incarnation, offset, offset + 1, floor));
    batch->message.payload = sdk::borrowed(state.records[offset]);
    batch->message.metadata = batch->metadata.buffer();
    call->messages = mqb_list_of(&batch->message, 1, sizeof(mqb_message));
    call->batch = batch;
    return MQB_OK;
}

mqb_status settle(mqb_consumer*, mqb_settle* call) {
    mqb_outcome_at(&call->outcomes, 0)->result = MQB_SETTLE_OK;
    return MQB_OK;
}

void free_batch(mqb_consumer*, void* batch) { delete static_cast<delivery*>(batch); }

void free_consumer(mqb_consumer*) {
    state.next = 0;
    if (state.flaw == fault::new_incarnation) state.incarnation += '+';
}

constexpr auto cancel = [](auto*, std::uint64_t) {};
constexpr mqb_publisher_table publisher_table{sizeof(mqb_publisher_table), 0, nullptr, send, nullptr, cancel, free_publisher};
constexpr mqb_consumer_table consumer_table{
    sizeof(mqb_consumer_table), 0, nullptr, receive, settle, free_batch, nullptr, nullptr, nullptr, cancel, free_consumer};

mqb_status promises(mqb_promise* call) {
    call->promises->flags = MQB_COMMITS_STAMPS;
    if (call->side == MQB_SIDE_PUBLISHER) return MQB_OK;
    call->promises->flags = std::uint32_t{MQB_ACKNOWLEDGES} | MQB_GIVES_STAMPS;
    call->promises->dispositions = MQB_BIT(MQB_ACK);
    return MQB_OK;
}

mqb_status create(mqb_create* call) {
    static mqb_consumer reader{&consumer_table};
    static mqb_publisher writer{&publisher_table};
    state.commits_stamps |= sdk::must_commit_stamps(sdk::context(*call));
    call->made = call->side == MQB_SIDE_CONSUMER ? static_cast<void*>(&reader) : &writer;
    return MQB_OK;
}

constexpr mqb_factory endpoint{sizeof(mqb_factory),
                               MQB_ENDPOINT,
                               MQB_SIDE_CONSUMER | MQB_SIDE_PUBLISHER,
                               0,
                               {"log", 3},
                               {R"({"type":"object"})", 17},
                               promises,
                               create};
constexpr const mqb_factory* factory = &endpoint;
constexpr mqb_plugin plugin{sizeof(mqb_plugin), MQB_ABI_DRAFT, {"log", 3}, {"1", 1}, {"MIT", 3}, &factory, 1, 0, nullptr};

void expect(const std::string& name, fault flaw, const std::string& text) {
    state.flaw = flaw;
    std::ostringstream report;
    mqb::conformance::options settings;
    settings.plugin = "linked in";
    settings.only = name;
    settings.to = &report;
    mqb::conformance::run_linked(&plugin, settings);
    CHECK_MESSAGE(report.str().find(text) != std::string::npos, report.str());
}

TEST_CASE("an endpoint that gives and commits stamps passes") {
    for (const std::string name : {"stamps_given", "stamps_positions", "stamps_ids"}) expect(name, fault::none, "pass    log/" + name);
}

TEST_CASE("stamps that would lose or repeat a message are found") {
    expect("stamps_given", fault::no_stamp, "no valid stamp");
    expect("stamps_given", fault::early_floor, "covers another");
    expect("stamps_given", fault::new_incarnation, "a different stamp");
    expect("stamps_positions", fault::high_water_mark, "lost:");
    expect("stamps_ids", fault::ignores_digest, "was not refused");
    for (const char* name : {"stamps_positions", "stamps_ids"}) {
        expect(name, fault::forgets, "received twice");
        expect(name, fault::ignores_parts, "lost:");
    }
}

}  // namespace stamped_log
}  // namespace
