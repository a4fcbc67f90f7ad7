// Checks the declaration of stateless.h: three instances get the same messages in order, on several threads and in reverse.
#include "../catalog.hpp"
#include "../lent.hpp"

namespace mqb::conformance::cases {
namespace {

struct step_transcript {
    std::vector<std::pair<std::string, std::string>> messages;  // the payload and the metadata of each that was forwarded
    std::string failures;                                       // of a publisher
    std::vector<std::string> warnings;
    bool was_shared = false;
};

// Returns nothing if the instance has not declared itself stateless.
template <class Side>
std::optional<step_transcript> closed_transcript(Side& step, step_transcript transcript) {
    step.close();
    checkpoint();
    if (!step.host().is_declared_stateless()) return std::nullopt;
    transcript.warnings = step.host().log();
    std::erase_if(transcript.warnings, [](const std::string& line) { return !line.starts_with(std::to_string(MQB_LOG_WARNING)); });
    transcript.was_shared = step.host().has_shared_work();
    return transcript;
}

std::optional<step_transcript> input_transcript(recipe setup, const std::vector<letter>& messages) {
    lent_consumer& inner = lent_consumer::make(answering::at_once);
    setup.children.insert(setup.children.begin(), inner.child());
    setup.inner = lent_consumer::promises();
    consumer step(std::move(setup));
    inner.deliver_under(step.serial());
    if (!step.host().is_declared_stateless()) return closed_transcript(step, {});
    step.connect();
    for (const letter& message : messages) inner.put(message);
    inner.end();
    step_transcript transcript;
    bool has_ended = false;
    while (auto forwarded = step.receive(step.q().patience, 100, &has_ended)) {
        for (const received& message : forwarded->messages)
            transcript.messages.emplace_back(message.what.payload.value_or(""), message.what.metadata);
        step.settle_all(*forwarded);
        step.free_batch(*forwarded);
    }
    require(has_ended, rules::receive, "END of the inner side was not forwarded");
    return closed_transcript(step, std::move(transcript));
}

std::optional<step_transcript> output_transcript(recipe setup, const std::vector<letter>& messages) {
    lent_publisher& inner = lent_publisher::make(answering::at_once);
    setup.children.insert(setup.children.begin(), inner.child());
    setup.inner = lent_publisher::promises();
    publisher step(std::move(setup));
    inner.deliver_under(step.serial());
    if (!step.host().is_declared_stateless()) return closed_transcript(step, {});
    step.connect();
    step_transcript transcript;
    sending request = step.start_send(messages);
    for (const mqb_outcome& outcome : step.finish(request, step.q().patience)) transcript.failures += std::to_string(outcome.result);
    transcript.failures += request.op->why();
    step.flush();
    const std::vector<std::string> payloads = inner.sent();
    const std::vector<std::string> metadata = inner.sent_metadata();
    for (std::size_t index = 0; index < payloads.size(); ++index) transcript.messages.emplace_back(payloads[index], metadata[index]);
    return closed_transcript(step, std::move(transcript));
}

// Payloads come in pairs, so that a step that remembers them shows it. For a randomizing step, all are equal.
std::vector<letter> repeating_messages(stage& test) {
    std::vector<letter> messages(60);
    for (std::size_t index = 0; index < messages.size(); ++index) {
        messages[index] = test.next_letter();
        if (index % 2 == 1 || (index != 0 && test.q().randomizes)) messages[index].payload = messages[index - 1].payload;
    }
    return messages;
}

void reduce_to_sizes(step_transcript& transcript, std::set<std::string>& earlier_payloads) {
    for (auto& [payload, metadata] : transcript.messages) {
        require(earlier_payloads.insert(payload).second, rules::stateless,
                "a randomizing step wrote the same payload twice; its instances may share a seed or a nonce");
        payload = std::to_string(payload.size());
    }
}

// Returns whether work was shared, or nothing if this side is not stateless.
std::optional<bool> check_stateless_side(stage& test, std::uint32_t side) {
    const auto transcript_of = side == MQB_SIDE_CONSUMER ? input_transcript : output_transcript;
    const std::string step = side == MQB_SIDE_CONSUMER ? "the consumer" : "the publisher";
    const std::vector<letter> messages = repeating_messages(test);
    auto serial = transcript_of(test.recipe_for(side), messages);
    if (!serial) return std::nullopt;
    recipe with_workers = test.recipe_for(side);
    with_workers.offers_workers = true;
    auto parallel = transcript_of(std::move(with_workers), messages);
    auto reversed = transcript_of(test.recipe_for(side), {messages.rbegin(), messages.rend()});
    require(parallel && reversed, rules::stateless, "only some instances of " + step + " declare themselves stateless");
    if (test.q().randomizes) {
        std::set<std::string> payloads;
        for (step_transcript* transcript : {&*serial, &*parallel, &*reversed}) reduce_to_sizes(*transcript, payloads);
    }
    require(parallel->messages == serial->messages, rules::stateless,
            step + " forwards other messages on several threads than on one; if its payloads are random, set the quirk randomizes");
    require(parallel->failures == serial->failures, rules::stateless, step + " reports other failures on several threads than on one");
    require(parallel->warnings == serial->warnings, rules::stateless, step + " logs other warnings on several threads than on one");
    require(std::ranges::is_permutation(reversed->messages, serial->messages), rules::stateless,
            step + " forwards other messages if they arrive in reverse order");
    return parallel->was_shared;
}

}  // namespace

void middleware_stateless(stage& test) {
    const auto input_shares = test.has_consumer() ? check_stateless_side(test, MQB_SIDE_CONSUMER) : std::nullopt;
    const auto output_shares = test.has_publisher() ? check_stateless_side(test, MQB_SIDE_PUBLISHER) : std::nullopt;
    if (!input_shares && !output_shares) skip("the middleware does not declare itself stateless");
    if (input_shares != true && output_shares != true) skip("no batch was shared; set the quirk payload to one that the step accepts");
}

}  // namespace mqb::conformance::cases
