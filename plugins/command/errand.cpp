#include "errand.hpp"

#include "payload/markers.hpp"

#include <mqb/sdk/thread.hpp>

#include <algorithm>
#include <utility>

namespace mqb::command {

errand::errand(const sdk::context& context, const config& settings, std::function<void()> on_finished)
    : host_(context.host()), on_finished_(std::move(on_finished)), max_bytes_(max_batch_bytes(settings)),
      reports_each_failure_(context.input_promises(MQB_RETURNS_FAILURES) || payload::retry_policy(context).passes_failures() ||
                            is_simulation()),
      supervisor_(launch(context, settings, role::step, [this] { return is_stopping_.load(); })) {}

errand::~errand() {
    ignore();
    interrupt();
    if (thread_.joinable()) thread_.join();
}

void errand::start(std::span<const mqb_message> messages, std::size_t count, bool may_be_last) {
    std::size_t taken = 0;
    for (std::uint64_t bytes = 0; taken < messages.size(); ++taken) {
        bytes += messages[taken].payload.size + messages[taken].metadata.size;
        if (taken >= 2 && bytes > max_bytes_) break;  // the second can be a witness
    }
    batch_.assign(messages.first(taken));
    count_ = std::min(count, taken);
    may_be_last_ = may_be_last && taken == messages.size();
    is_finished_ = false;
    is_stopping_ = false;
    thread_ = sdk::start_thread([this] { run(); });
    is_idle_ = false;
    if (is_simulated_) thread_.join();
}

// Short requests are joined, so that the output gets batches. A capture's table markers go around the child.
void errand::gather_results() {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(100);
    std::vector<result>& results = report_.results;
    for (std::uint64_t bytes = 0; results.size() < count_ && bytes < max_bytes_;) {
        const auto rest = batch_.all().subspan(results.size());
        if (payload::is_marker(rest.front())) {
            results.emplace_back();
            continue;
        }
        std::vector<result> answered = supervisor_.exchange(rest, count_ - results.size(), may_be_last_);
        const bool lacks_witness = std::ranges::all_of(answered, [](const result& one) { return one.origin == failure_origin::unknown; });
        const std::span<const mqb_message> later = rest.subspan(answered.size());
        for (result& made : answered) {
            judge(batch_.all()[results.size()], made);
            for (const record& one : made.records) bytes += one.payload ? one.payload->size() : 0;
            results.push_back(std::move(made));
        }
        if (lacks_witness && results.back().origin == failure_origin::outage) find_witness(later);
        if (results.back().kind == verdict::again || std::chrono::steady_clock::now() >= deadline) return;
    }
}

// One message can fail its whole request, so the next requests are small. The choice varies, because the chosen message may fail too.
void errand::find_witness(std::span<const mqb_message> later) {
    supervisor_.shorten_requests();
    if (later.empty()) return;
    const std::span<const mqb_message> candidates = later.subspan(witness_count_++ % later.size());
    if (supervisor_.passes_later(candidates)) judge_.note_success(std::to_array(candidates.front().id));
}

void errand::judge(const mqb_message& message, result& made) {
    const sdk::message_id id = std::to_array(message.id);
    if (made.kind == verdict::done || made.kind == verdict::replaced) judge_.note_success(id);
    const failure_origin reported = std::exchange(made.origin, failure_origin::message);
    if (reported == failure_origin::message || reports_each_failure_) return;
    const std::optional<std::chrono::nanoseconds> backoff =
        reported == failure_origin::outage ? judge_.note_outage(id) : judge_.judge_refusal(id);
    if (!backoff) {
        made.kind = verdict::refused;
        return;
    }
    made.origin = failure_origin::outage;
    made.backoff_ns = static_cast<std::uint64_t>(backoff->count());
}

void errand::run() {
    try {
        supervisor_.start();
        gather_results();
    } catch (const std::exception& error) {
        const auto* failure = dynamic_cast<const sdk::failure*>(&error);
        report_.answer = failure && failure->answer == sdk::status::bad_config ? sdk::status::bad_config : sdk::status::retry;
        report_.error = error.what();
    }
    const auto on_bell = [](void* context, bool /*on_time*/) {
        auto& self = *static_cast<errand*>(context);
        {
            const std::lock_guard ringing(self.mutex_);
            self.is_ringing_ = false;
        }
        self.on_finished_();
    };
    const std::lock_guard lock(mutex_);
    is_finished_ = true;
    if (is_awaited_ && !is_ringing_) is_ringing_ = bell_.start(host_, 0, on_bell, this);
}

bool errand::await() {
    const std::lock_guard lock(mutex_);
    is_awaited_ = !is_finished_;
    return is_awaited_;
}

void errand::ignore() {
    const std::lock_guard lock(mutex_);
    is_awaited_ = false;
}

errand::report errand::take() {
    if (thread_.joinable()) thread_.join();
    is_idle_ = true;
    return std::exchange(report_, {});
}

}  // namespace mqb::command
