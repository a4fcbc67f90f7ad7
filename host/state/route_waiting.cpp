#include "host/state/route_waiting.hpp"

#include "core/text/quotations.hpp"
#include "host/state/replay_claim.hpp"
#include "host/state/task_thread.hpp"
#include "host/state/utf8.hpp"
#include "host/state/waiting_archive.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace mqb::state {

namespace {

constexpr std::uint64_t waiting_overhead_bytes = 256;
constexpr std::uint64_t max_waiting_message_bytes = 256 << 20;
constexpr std::size_t max_waiting_error_bytes = 4096;
constexpr std::chrono::seconds waiting_claim_renewal{2};

core::buffer borrowed_buffer(const std::string& bytes) { return {reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()}; }

core::waiting_message engine_message(const stored_waiting& stored) {
    const waiting_head& head = stored.head;
    const letter_content& content = stored.body.content;
    core::message message{content.message_id, content.lane, content.delivery_count, 0, {}, {}};
    if (content.payload) message.payload = borrowed_buffer(*content.payload);
    if (!content.metadata.empty()) message.metadata = borrowed_buffer(content.metadata);

    core::waiting_message waiting{.id = head.record.id, .content = core::owned_message{message}, .due_at = head.due_at};
    if (head.has_key) waiting.key = head.key;
    waiting.resume = head.resume;
    waiting.note.why = head.record.why;
    waiting.note.endpoint = head.record.endpoint;
    waiting.note.error = head.record.error;
    waiting.note.attempts = head.record.attempts;
    waiting.note.first_at = head.record.first_at;
    waiting.note.last_at = head.record.last_at;
    waiting.note.may_have_arrived = head.record.may_have_arrived;
    waiting.note.receipts = head.receipts;
    waiting.note.is_past_input_steps = is_past_input_steps(head.record);
    return waiting;
}

class route_waiting final : public core::waiting_store {
public:
    route_waiting(const letter_location& location, letter_limits limits, const std::string& route, std::optional<std::string> order_by,
                  std::uint64_t max_bytes, core::mailbox& box)
        : server_(location.server), fence_(server_ ? server_->fence_of(route) : fence{}), limits_(std::move(limits)), route_(route),
          order_by_(std::move(order_by)), max_bytes_(max_bytes), box_(box), archive_(location, fence_) {}

    [[nodiscard]] bool is_shared() const noexcept override { return server_ && fence_.epoch == 0; }
    core::status add(core::add_waiting_call& request) override {
        return start(request, [this, &request] { return store(request.messages); });
    }
    core::status take_due(core::take_due_call& request) override {
        return start(request, [this, &request] {
            auto taken = take(request);
            warn_of_unreadable(request);
            return taken;
        });
    }
    core::status finish(core::finish_waiting_call& request) override {
        return start(request, [this, &request] { return apply(request); });
    }
    core::status load_keys(core::waiting_keys_call& request) override {
        return start(request, [this, &request] { return read_keys(request.keys); });
    }
    // A call begins at once, and takes a bounded time.
    void cancel(core::call& /*request*/) override {}

private:
    struct completion : core::mail {
        core::call* request = nullptr;
        core::result<void> outcome;
    };

    core::status start(core::call& request, std::function<core::result<void>()> work) {
        auto pending = std::make_unique<completion>();
        pending->request = &request;
        pending->deliver = [](core::mail& delivered) noexcept {
            const std::unique_ptr<completion> done{static_cast<completion*>(&delivered)};
            if (!done->outcome) done->request->texts.set(core::whole_call, done->outcome.error().text);
            done->request->done(*done->request, done->outcome ? core::status::ok : core::status::retry);
        };
        thread_.post([this, done = pending.release(), work = std::move(work)] {
            done->outcome = work();
            if (taken_.empty()) claim_.reset();
            box_.put(*done);
        });
        return core::status::pending;
    }

    // The rest runs on the thread.

    [[nodiscard]] std::string stored_error(const std::string& error) const {
        return storable_text(limits_.clean ? limits_.clean(error) : error, max_waiting_error_bytes);
    }

    void set_failure(waiting_head& head, const core::failure_note& note, std::string_view payload) const {
        letter& record = head.record;
        record.endpoint = storable_text(note.endpoint, max_waiting_error_bytes);
        record.why = note.why;
        record.error = stored_error(core::show_quotations(note.error));
        head.masked_error =
            note.error.empty() ? std::string{} : stored_error(core::hide_quotations(core::mark_quotations(note.error, payload)));
        record.attempts = note.attempts;
        record.first_at = note.first_at;
        record.last_at = note.last_at;
        record.may_have_arrived = note.may_have_arrived;
        head.receipts = note.receipts;
    }

    [[nodiscard]] stored_waiting stored_form(const core::waiting_message& waiting, bool needs_handler) const {
        const core::message& message = waiting.content.get();
        stored_waiting stored;
        waiting_head& head = stored.head;
        set_failure(head, waiting.note, message.payload.text());
        head.order_by = order_by_;
        head.record.route = route_;
        core::failure_note origin;
        origin.is_past_input_steps = waiting.note.is_past_input_steps;
        head.record.source = source_json(message, origin, needs_handler);
        head.record.size = message.payload.size;
        head.taken = message.payload.size + message.metadata.size + waiting.resume.size() + waiting_overhead_bytes;
        head.has_key = waiting.key.has_value();
        head.key = waiting.key.value_or(0);
        head.due_at = waiting.due_at;
        head.resume = waiting.resume;
        stored.body.content = {message.id, message.lane, message.delivery_count, std::nullopt, std::string{message.metadata.text()}};
        if (!message.payload.is_null()) stored.body.content.payload = message.payload.text();
        return stored;
    }

    core::result<void> store(std::span<const core::waiting_message> messages) {
        const bool needs_handler = limits_.needs_handler && limits_.needs_handler(route_);
        std::vector<stored_waiting> added;
        std::uint64_t bytes = 0;
        for (const core::waiting_message& message : messages) {
            if (message.content.get().payload.size > max_waiting_message_bytes)
                return core::failure{core::status::retry, "a message above 256 MiB cannot wait in the store; shorten the backoff of retry"};
            bytes += added.emplace_back(stored_form(message, needs_handler)).head.taken;
        }
        if (auto space = archive_.require_space(route_, bytes, max_bytes_); !space) return space;
        return archive_.append(added);
    }

    // Of the hosts that share the store, one at a time sends the route's messages. False: another one does.
    core::result<bool> hold_claim() {
        if (!claim_) claim_ = std::make_unique<replay_claim>(server_, route_ + " (waiting)", waiting_claim_renewal);
        const core::result<void> held = claim_->hold();
        if (!held && held.error().what != core::status::bad_config) return held.error();
        return held.has_value();
    }

    core::result<void> take(core::take_due_call& request) {
        request.messages.clear();
        if (is_shared()) {
            const auto first = archive_.find_due(route_, {request.now}, taken_);
            if (!first) return first.error();
            request.is_empty = first->is_empty;
            if (first->messages.empty()) return {};
            const core::result<bool> is_held = hold_claim();
            if (!is_held) return is_held.error();
            if (!*is_held) return {};
        }
        const auto due = archive_.find_due(route_, {request.now, std::max(request.max_messages, 1U), request.max_bytes}, taken_);
        if (!due) return due.error();
        request.is_empty = due->is_empty;
        for (const stored_waiting& stored : due->messages) {
            const core::waiting_message& message = request.messages.emplace_back(engine_message(stored));
            taken_[message.id] = message.key;
        }
        return {};
    }

    void warn_of_unreadable(core::call& request) {
        const std::set<std::int64_t>& ids = archive_.unreadable();
        if (std::exchange(reported_unreadable_, ids.size()) == ids.size()) return;
        const std::string others = ids.size() == 1 ? "" : "; " + std::to_string(ids.size()) + " such messages have been found";
        request.texts.set(core::whole_call, unreadable_text(*ids.rbegin()) + others);
    }

    core::result<void> apply(core::finish_waiting_call& request) {
        using kind = core::waiting_change::kind;
        std::map<std::int64_t, const core::waiting_change*> by_id;
        std::vector<std::int64_t> rescheduled_ids;
        std::vector<std::uint64_t> keys;
        for (const core::waiting_change& change : request.changes) {
            if (change.what == kind::reschedule) rescheduled_ids.push_back(change.id);
            if (change.what != kind::release) by_id[change.id] = &change;
            if (change.key) keys.push_back(*change.key);
        }
        auto rescheduled = archive_.load(rescheduled_ids, waiting_archive::parts::whole);
        if (!rescheduled) return rescheduled.error();
        std::map<std::int64_t, std::string> payloads;
        for (stored_waiting& stored : *rescheduled) payloads[stored.head.record.id] = std::move(stored.body.content.payload).value_or("");
        const auto changed = archive_.change(std::ranges::to<std::vector>(std::views::keys(by_id)), [&](waiting_head& head) {
            const core::waiting_change& change = *by_id.at(head.record.id);
            if (change.what == kind::remove) return waiting_archive::verdict::remove;
            set_failure(head, change.note, payloads[change.id]);
            head.due_at = change.due_at;
            head.resume = change.resume;
            return waiting_archive::verdict::replace;
        });
        if (!changed) return changed.error();
        auto emptied = archive_.empty_keys(route_, keys);
        if (!emptied) return emptied.error();
        request.emptied_keys = std::move(*emptied);
        for (const core::waiting_change& change : request.changes) taken_.erase(change.id);
        return {};
    }

    core::result<void> read_keys(std::vector<std::uint64_t>& keys) {
        auto found = archive_.keys(route_);
        if (!found) return found.error();
        keys = std::move(*found);
        return {};
    }

    const std::shared_ptr<state_server> server_;
    const fence fence_;
    const letter_limits limits_;
    const std::string route_;
    const std::optional<std::string> order_by_;
    const std::uint64_t max_bytes_;
    core::mailbox& box_;
    waiting_archive archive_;
    waiting_archive::exclusions taken_;
    std::size_t reported_unreadable_ = 0;
    std::unique_ptr<replay_claim> claim_;  // only while messages are taken
    task_thread thread_;                   // the last member, so that it ends first
};

}  // namespace

std::unique_ptr<core::waiting_store> open_route_waiting(const letter_location& location, const letter_limits& limits,
                                                        const std::string& route, std::optional<std::string> order_by,
                                                        std::uint64_t max_bytes, core::mailbox& box) {
    return std::make_unique<route_waiting>(location, limits, route, std::move(order_by), max_bytes, box);
}

}  // namespace mqb::state
