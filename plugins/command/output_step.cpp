#include "output_step.hpp"

#include "replacement.hpp"
#include "step.hpp"

#include <utility>

namespace mqb::command {

output_step::output_step(const sdk::context& context, const config& settings)
    : publisher_middleware(context), may_be_last_(context.drains() && !context.requires_order()),
      errand_(context, settings, [this] { resume(); }) {}

void output_step::promise(const config& settings, sdk::promises& promised) {
    step::promise(settings, promised);
    promised.clear(MQB_CONCURRENT | MQB_ORDERED_RETRY | MQB_TRANSACTIONAL);
}

sdk::status output_step::send(sdk::send_call& call) {
    call_ = call;
    next_ = 0;
    answer_ = sdk::status::done;
    messages_.clear();
    originals_.resize(call.size());
    for (std::uint32_t i = 0; i < call.size(); ++i) mqb_message_copy(&call.raw().messages, i, &originals_[i]);
    if (call.flushes()) start_inner_send();
    const sdk::status answer = advance();
    if (answer == sdk::status::pending) pending_ = call.later();
    return answer;
}

void output_step::cancel(std::uint64_t operation) {
    if (!pending_ || pending_.id() != operation) return;
    answer_ = sdk::status::cancelled;
    errand_.interrupt();
    if (inner_send_.is_running()) inner()->table->cancel(inner(), inner_send_.id());
}

void output_step::resume() {
    if (!pending_) return;
    const sdk::status answer = advance();
    if (answer != sdk::status::pending) std::exchange(pending_, {}).complete(answer);
}

sdk::status output_step::advance() {
    try {
        while (!inner_send_.is_running()) {
            if (errand_.is_idle()) {
                if (answer_ != sdk::status::done || next_ == originals_.size()) return answer_;
                errand_.start(std::span<const mqb_message>(originals_).subspan(next_), originals_.size() - next_, may_be_last_);
            }
            if (errand_.await()) break;
            collect();
        }
        return sdk::status::pending;
    } catch (const std::exception& error) { return call_.fail(sdk::status::retry, error.what()); }
}

void output_step::collect() {
    errand::report report = errand_.take();
    if (answer_ == sdk::status::cancelled) return;
    if (report.answer != sdk::status::done) answer_ = call_.fail(report.answer, "command: " + report.error);
    replacements_.clear();
    messages_.clear();
    for (result& made : report.results) apply(next_++, std::move(made));
    if (!messages_.empty()) start_inner_send();
}

void output_step::apply(std::uint32_t index, result made) {
    const sdk::message_view original(&originals_[index]);
    if (made.origin == failure_origin::outage) {
        call_.outcome(index).number = made.backoff_ns;
        return call_.explain(index, "command: " + made.error);
    }
    if (made.kind == verdict::again) return call_.again(index, "command: " + made.error);
    if (made.kind == verdict::refused) return call_.refused(index, "command: " + made.error);
    if (made.kind == verdict::done) made.records.push_back(unchanged_record(original));
    if (made.records.empty()) {
        call_.done(index);
        call_.outcome(index).number = MQB_FILTERED;
        return;
    }
    if (made.records.size() > 1) return call_.refused(index, "command: a step on an output cannot split a message; move it to the input");
    if (!made.records.front().error.empty()) return call_.refused(index, "command: " + made.records.front().error);
    replacements_.push_back({index, std::move(made.records.front()), {}});
    replacement& kept = replacements_.back();
    add_step_metadata(kept.metadata, original, kept.content);
    mqb_message& message = messages_.emplace_back(original.raw());
    message.payload = kept.content.payload ? sdk::borrowed(std::string_view(*kept.content.payload)) : mqb_buffer{};
    message.metadata = kept.metadata.buffer();
}

void output_step::start_inner_send() {
    const auto count = static_cast<std::uint32_t>(messages_.size());
    outcomes_.assign(count, mqb_outcome{});
    mqb_send& request = inner_send_.raw();
    request.messages = mqb_list_of(messages_.data(), count, sizeof(mqb_message));
    request.outcomes = mqb_list_of(outcomes_.data(), count, sizeof(mqb_outcome));
    request.answer = nullptr;
    if (call_.raw().answer)
        request.answer = [](mqb_send* sent, std::uint32_t index, const mqb_message* response) {
            const auto& self = sdk::outgoing<mqb_send>::from(*sent).owner<output_step>();
            if (index < self.messages_.size()) self.call_.answer(self.replacements_[index].index, *response);
        };
    const auto on_completion = [](output_step& self, sdk::status completion) {
        self.finish_inner_send(completion);
        self.resume();
    };
    const sdk::status answer = inner_send_.run([this](mqb_send* raw) { return inner()->table->send(inner(), raw); }, +on_completion, *this);
    if (answer != sdk::status::pending) finish_inner_send(answer);
}

void output_step::finish_inner_send(sdk::status answer) {
    for (std::uint32_t i = 0; i < outcomes_.size(); ++i) {
        call_.outcome(replacements_[i].index) = outcomes_[i];
        if (const std::string& text = inner_send_.text(i); !text.empty()) call_.explain(replacements_[i].index, text);
        if (outcomes_[i].result == MQB_UNSENT) next_ = call_.size();  // the output keeps order, so the rest must wait too
    }
    inner_send_.explain_to(call_);
    if (answer != sdk::status::done) answer_ = answer;
}

}  // namespace mqb::command
