#include "output.hpp"

#include <mqb/sdk/thread.hpp>

#include "growing_file.hpp"
#include "output/write_failure.hpp"
#include "part_series.hpp"
#include "single_file.hpp"
#include "timed_series.hpp"

namespace mqb::file::whole {
namespace {

// The host's default send_window for a plugin format.
constexpr std::size_t default_send_window = 4096;

bool writes_series(const config& settings) { return settings.is_parts() || settings.rolls() || settings.path.has_tokens(); }

std::unique_ptr<destination> create_destination(output_context& target, const sdk::context& context) {
    if (target.settings.is_parts()) return std::make_unique<part_series>(target);
    // Unrelated runs of `copy` share one state directory.
    const std::string_view state_directory = context.route() == "copy" ? "" : context.directory();
    if (writes_series(target.settings)) return std::make_unique<timed_series>(target, state_directory);
    if (target.file_format->info().is_appendable) return std::make_unique<growing_file>(target);
    return std::make_unique<single_file>(target, context);
}

std::uint64_t memory_of(const sdk::send_call& call) noexcept {
    std::uint64_t bytes = 0;
    for (const sdk::message_view message : call) bytes += sizeof(mqb_message) + message.raw().payload.size + message.raw().metadata.size;
    return bytes;
}

}  // namespace

output::output(const sdk::context& context, config settings)
    : sdk::publisher(context), context_(context, std::move(settings)), destination_(create_destination(context_, context)),
      max_held_bytes_(context.byte_budget() > 0 ? context.byte_budget() / 2 : 32 << 20),
      max_held_sends_(context.concurrency() > 1 ? context.concurrency() : default_send_window),
      has_concurrent_sends_(writes_series(context_.settings) || context.requires_ordered_retry()) {
    for (const std::string& text : context_.settings.warnings()) host().warning("file target '", context_.settings.path, "': ", text);
}

output::~output() {
    if (!thread_.joinable()) return;
    {
        const std::lock_guard lock(mutex_);
        is_stopping_ = true;
    }
    changed_.notify_one();
    thread_.join();
    context_.is_cancelled = false;
    if (const auto error = attempt([this] { destination_->close(); })) host().error(error->what());
}

// The host flushes an output that takes one send at a time only at the end of the route, which is when a single file is due.
sdk::promises output::promise(const config& settings) {
    sdk::promises promises;
    promises.ordered();
    if (settings.is_parts()) promises.idempotent();
    if (writes_series(settings))
        promises.ordered_retry();
    else if (settings.path != "-" && settings.path != standard_output)
        promises.orders_on_request();
    return promises;
}

sdk::status output::control(sdk::control_call& call) { return call.name() == "input.ended" ? enqueue(call) : sdk::status::unsupported; }

void output::cancel(std::uint64_t operation) {
    const std::lock_guard lock(mutex_);
    for (queued_call& entry : queue_) entry.is_cancelled |= entry.id == operation;
    if (active_ids_.contains(operation)) context_.is_cancelled = true;
    changed_.notify_one();
}

void output::start() {
    thread_ = sdk::start_thread([this] { run(); });
}

void output::run() {
    for (;;) {
        std::unique_lock lock(mutex_);
        if (context_.is_cancelled.exchange(false) && !held_.empty()) {
            lock.unlock();
            fail_held({sdk::status::cancelled, "a send was cancelled before its file was complete"});
        } else if (!held_.empty() && std::chrono::steady_clock::now() >= destination_->deadline()) {
            lock.unlock();
            attempt([this] { destination_->finish(); });
        } else if (!queue_.empty()) {
            queued_call entry = std::move(queue_.front());
            queue_.pop_front();
            active_ids_.insert(entry.id);
            lock.unlock();
            run_call(entry);
        } else if (is_stopping_) {
            return;
        } else if (held_.empty()) {
            changed_.wait(lock);
        } else {
            changed_.wait_until(lock, destination_->deadline());
        }
    }
}

template <class Call>
void output::complete(sdk::operation<Call>& call, const std::optional<sdk::failure>& error) {
    {
        const std::lock_guard lock(mutex_);
        active_ids_.erase(call.id());
    }
    if (error)
        call.complete(*error);
    else
        call.complete(sdk::status::done);
}

void output::run_call(queued_call& entry) {
    if (entry.is_cancelled) {
        std::visit([this](auto& call) { this->complete(call, sdk::failure(sdk::status::cancelled, "")); }, entry.operation);
        return block_queued();
    }
    if (auto* const connection = std::get_if<sdk::operation<sdk::connect_call>>(&entry.operation))
        return complete(*connection, attempt([this] { destination_->open(); }));
    if (auto* const end_of_input = std::get_if<sdk::operation<sdk::control_call>>(&entry.operation)) {
        context_.has_input_ended = true;
        if (const auto error = attempt([this] { destination_->finish(); })) {
            std::string response = R"({"failed":)";
            sdk::append_json_text(response, error->what());
            (*end_of_input)->answer(response + '}');
        }
        return complete(*end_of_input, std::nullopt);
    }
    auto& call = std::get<send_operation>(entry.operation);
    if (call->flushes()) return complete(call, attempt([this] { destination_->finish(); }));
    if (!entry.follows_failure) return run_send(std::move(call));
    complete(call, sdk::retry_later("not sent because an earlier message must be retried first"));
    block_queued();
}

void output::run_send(send_operation call) {
    const sdk::send_call messages = *call;
    const std::uint64_t bytes = memory_of(messages);
    held_.push_back({std::move(call), bytes});
    held_bytes_ += bytes;
    attempt([&] { destination_->add(messages); });
    const bool is_full = held_bytes_ >= max_held_bytes_ || held_.size() >= max_held_sends_;
    if (is_full && !held_.empty()) attempt([this] { destination_->finish(); });
}

// Runs a call of the destination, and then completes the held sends that it has stored or failed.
std::optional<sdk::failure> output::attempt(const std::function<void()>& work) {
    std::optional<sdk::failure> error;
    try {
        work();
    } catch (const locked_target& thrown) {
        host().count(locked_target::counter, 1);
        error = thrown;
    } catch (const sdk::failure& thrown) { error = thrown; } catch (const std::exception& thrown) {
        error = sdk::retry_later("file target '", context_.settings.path, "': ", thrown.what());
    }
    complete_stored();
    if (error) fail_held(*error);
    return error;
}

void output::complete_stored() {
    for (; !held_.empty(); held_.pop_front()) {
        held_send& oldest = held_.front();
        for (; oldest.finished_count < oldest.call->size(); ++oldest.finished_count)
            if (oldest.call->outcome(oldest.finished_count).result == MQB_UNSENT) return;
        held_bytes_ -= oldest.bytes;
        complete(oldest.call, std::nullopt);
    }
}

// Everything after the first message without an outcome is sent again, as ordered retries require.
void output::fail_held(const sdk::failure& error) {
    destination_->discard();
    if (held_.empty()) return;
    for (held_send& entry : held_) {
        for (std::uint32_t index = entry.finished_count; index < entry.call->size(); ++index) entry.call->unsent(index);
        complete(entry.call, error);
    }
    held_.clear();
    held_bytes_ = 0;
    block_queued();
}

void output::block_queued() {
    if (!has_concurrent_sends_) return;
    const std::lock_guard lock(mutex_);
    for (queued_call& entry : queue_) entry.follows_failure = true;
}

}  // namespace mqb::file::whole
