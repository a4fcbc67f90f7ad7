#include "host/server/tracing/span_attributes.hpp"

#include "core/passing.hpp"
#include "core/schema/component_description.hpp"
#include "core/text/lenient_json.hpp"
#include "host/state/letter_json.hpp"
#include "host/state/metadata_entry.hpp"
#include "host/state/utf8.hpp"

namespace mqb::host {

namespace {

core::counted_block span_attributes_of(const trail& subject, const traced_point& input, core::fate outcome) {
    std::map<std::string, std::string> attributes;
    const auto add = [&](std::string_view key, std::string_view value) {
        if (value.empty()) return;
        std::string& list = attributes[std::string{key}];
        list += list.empty() ? "" : ",";
        list += state::storable_text(value, 2 * state::max_journal_value);
    };
    add("mqb.source.type", input.type);
    add("mqb.source.name", input.address);
    state::metadata_walk position{subject.position};
    while (const auto entry = position.next()) add(entry->key, state::value_text(*entry));
    if (const traced_point* const decider = deciding_point(subject, outcome)) {
        add("mqb.step.path", decider->path);
        add("mqb.step.name", decider->name);
        add("mqb.step.type", decider->type);
    }
    for (const trail::destination& destination : subject.destinations) {
        if (destination.delivered == 0) continue;
        add("mqb.destination.path", destination.point->path);
        add("mqb.destination.type", destination.point->type);
        add("mqb.destination.name", destination.address().empty() ? destination.point->type : destination.address());
    }
    std::vector<core::text_edit> edits;
    edits.reserve(attributes.size());
    for (const auto& [key, value] : attributes) edits.push_back({key, value});
    return core::edited({}, edits);
}

class annotating_consumer final : public core::passing_consumer {
public:
    annotating_consumer(std::unique_ptr<core::consumer> step, std::shared_ptr<message_tracker> tracker, bool propagates)
        : passing_consumer(*step), step_(std::move(step)), tracker_(std::move(tracker)), propagates_(propagates) {
        relay_.self = this;
        relay_.done = [](core::call& ended, core::status result) noexcept {
            core::receive_call& upper = static_cast<relayed_receive&>(ended).self->finish_receive();
            upper.done(upper, result);
        };
    }

    core::status connect(core::call& request) override { return step_->connect(request); }
    core::status close(core::call& request) override { return step_->close(request); }
    void listen(core::event_sink* sink) override { step_->listen(sink); }
    void cancel(core::call& request) override { step_->cancel(&request == relay_.upper ? relay_ : request); }

    core::status receive(core::receive_call& request) override {
        relay_.upper = &request;
        relay_.max_messages = request.max_messages;
        relay_.max_bytes = request.max_bytes;
        relay_.drain = request.drain;
        relay_.texts.clear();
        const core::status result = step_->receive(relay_);
        if (result != core::status::pending) finish_receive();
        return result;
    }
    core::status settle(core::settle_call& request) override {
        if (const auto batch = batches_.find(request.batch); batch != batches_.end()) annotate(request, batch->second);
        return step_->settle(request);
    }
    void free_batch(void* batch) override {
        batches_.erase(batch);
        step_->free_batch(batch);
    }

private:
    struct relayed_receive : core::receive_call {
        annotating_consumer* self = nullptr;
        core::receive_call* upper = nullptr;
    };

    core::receive_call& finish_receive() {
        core::receive_call& upper = *std::exchange(relay_.upper, nullptr);
        upper.messages = std::exchange(relay_.messages, {});
        upper.batch = std::exchange(relay_.batch, nullptr);
        if (!relay_.texts.empty()) std::swap(upper.texts, relay_.texts);
        if (upper.batch != nullptr) batches_[upper.batch] = upper.messages;
        return upper;
    }

    void annotate(const core::settle_call& request, const core::message_list& messages) {
        constexpr std::string_view reason = "span_attributes";
        std::vector<core::counted_block> blocks;
        std::deque<core::message> replies;
        std::vector<core::settle_entry> entries;
        for (std::uint32_t i = 0; i < request.entries.count; ++i) {
            const core::settle_entry& entry = request.entries[i];
            if (entry.what == core::disposition::reply_more || entry.index >= messages.count) continue;
            const bool is_unsampled = propagates_ && core::text_of(messages[entry.index].metadata, "traceparent").ends_with("-00");
            if (is_unsampled || !tracker_->copy_trail(messages[entry.index], subject_)) continue;
            blocks.push_back(span_attributes_of(subject_, tracker_->map().input(), core::fate_of(entry)));
            replies.emplace_back().metadata = blocks.back().get();
            entries.push_back({entry.index, core::disposition::reply_more, 0, &replies.back(), {reason.data(), reason.size()}});
        }
        if (entries.empty()) return;
        std::vector<core::outcome> outcomes(entries.size());
        core::settle_call annotation;
        annotation.batch = request.batch;
        annotation.entries = core::list<const core::settle_entry>{entries};
        annotation.outcomes = core::list<core::outcome>{outcomes};
        (void)step_->settle(annotation);  // the trait promises that it is never pending
    }

    const std::unique_ptr<core::consumer> step_;
    const std::shared_ptr<message_tracker> tracker_;
    const bool propagates_;  // then a message shows whether its span is sampled
    relayed_receive relay_;
    std::map<void*, core::message_list> batches_;
    trail subject_;
};

class annotating_factory final : public core::middleware_factory {
public:
    annotating_factory(std::shared_ptr<core::middleware_factory> step, std::shared_ptr<message_tracker> tracker)
        : step_(std::move(step)), tracker_(std::move(tracker)) {}

    [[nodiscard]] std::uint32_t sides() const noexcept override { return step_->sides(); }
    [[nodiscard]] std::string_view schema() const noexcept override { return step_->schema(); }
    // The route was planned without the step, which holds nothing back.
    [[nodiscard]] core::result<core::promises> promise(std::string_view, core::side, core::promises inner) const override { return inner; }
    boost::asio::awaitable<core::result<std::unique_ptr<core::consumer>>> wrap(core::instance_context context, std::string config,
                                                                               core::consumer& inner) override {
        const bool propagates = core::lenient::member(core::lenient::parse(config), "propagate") == true;
        auto wrapping = step_->wrap(std::move(context), std::move(config), inner);
        auto step = co_await std::move(wrapping);
        if (step) *step = std::make_unique<annotating_consumer>(std::move(*step), tracker_, propagates);
        co_return step;
    }
    boost::asio::awaitable<core::result<std::unique_ptr<core::publisher>>> wrap(core::instance_context context, std::string config,
                                                                                core::publisher& inner) override {
        return step_->wrap(std::move(context), std::move(config), inner);
    }

private:
    const std::shared_ptr<core::middleware_factory> step_;
    const std::shared_ptr<message_tracker> tracker_;
};

}  // namespace

std::shared_ptr<core::middleware_factory> with_span_attributes(std::shared_ptr<core::middleware_factory> step,
                                                               std::shared_ptr<message_tracker> tracker) {
    if (!core::description_of(step).traits.takes_span_attributes) return step;
    return std::make_shared<annotating_factory>(std::move(step), std::move(tracker));
}

}  // namespace mqb::host
