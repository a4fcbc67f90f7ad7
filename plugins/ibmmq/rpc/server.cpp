#include "server.hpp"

#include <mqb/sdk/option_parse.hpp>

#include <sys/random.h>

namespace mqb::ibmmq::rpc {

namespace {

constexpr std::size_t max_remembered_conversations = 1024;

std::string new_conversation_id() {
    sdk::message_id bits;
    if (::getrandom(bits.data(), bits.size(), 0) != std::ssize(bits)) throw sdk::retry_later("the system provides no random bytes");
    return broker::hex_of(bits.data());
}

}  // namespace

void server::open() {
    session probe(host(), config_, exits_);
    probe.connect();
    if (inquires_ccsid_) config_.ccsid = probe.inquire_ccsid();
}

sdk::status server::send(sdk::send_call& call) {
    if (call.flushes()) return sdk::status::done;
    return hand_over(
        call, [this](sdk::operation<sdk::send_call>& taken) { why_closed() != nullptr ? taken.complete(*why_closed()) : accept(taken); });
}

sdk::status server::control(sdk::control_call& call) {
    if (call.name() != "sender.gone") return endpoint::control(call);
    const sdk::json_value notice = sdk::parse_json(call.request());
    const sdk::json_value* const id = notice.find("id");
    if (id == nullptr) return sdk::status::rejected;
    return hand_over(call, [this, request_uuid = id->text](sdk::operation<sdk::control_call>& taken) {
        note_departure(request_uuid);
        taken.complete(sdk::status::done);
    });
}

void server::note_departure(const std::string& request_uuid) {
    for (const auto& [number, open] : sends_)
        for (const pending_get& get : open.gets)
            if (get.request_uuid == request_uuid && !*get.is_caller_gone) return abandon_get(get);
    departed_.insert(request_uuid);
}

// A commit of the conversation would remove a message that its caller has never seen.
void server::abandon_get(const pending_get& get) {
    *get.is_caller_gone = true;
    end_conversation(get.conversation,
                     {errors::conversation_ended, "the conversation was backed out, because the caller of a receive had gone"});
}

void server::accept(sdk::operation<sdk::send_call>& taken) {
    std::set<std::string> departed = std::exchange(departed_, {});
    const std::uint64_t number = ++next_number_;
    const sdk::send_call call = *taken;
    const std::uint32_t size = call.size();
    open_send& one = sends_.emplace(number, open_send{std::move(taken), size}).first->second;
    // The answer to the last message completes the send and removes `one`.
    for (std::uint32_t i = 0; i < size; ++i) {
        job next{{}, one.is_cancelled, number, i};
        std::optional<answer> refusal;
        call.uncertain(i);
        try {
            parse_request(call[i].text(), config_, next.call);
            if (!has_caller(call, i) && next.call.what != operation::send && next.call.what != operation::reply)
                throw sdk::rejected(
                    "only send and reply work without a reply address: set reply_to, or replies_on_connection if the input needs none");
            if (!next.call.conversation.empty()) one.conversations.push_back(next.call.conversation);
            if (next.call.what == operation::receive || next.call.what == operation::call) {
                one.gets.push_back(
                    {sdk::uuid_text(call[i].id().data()), next.call.conversation, next.call.is_caller_gone, next.call.is_wait_ended});
                if (departed.erase(one.gets.back().request_uuid) != 0) abandon_get(one.gets.back());
            }
            next.is_waiter = next.call.may_wait();
            if (next.is_waiter) ++one.waiters;
            refusal = dispatch(next);
        } catch (const sdk::failure& why) {
            refusal.emplace(why.answer == sdk::status::rejected ? errors::bad_request : errors::unavailable, why.what());
        }
        if (refusal) respond(next, *refusal);
    }
}

bool server::has_caller(const sdk::send_call& call, std::uint32_t index) const {
    const auto reply_to = call[index].metadata().get(keys::reply_to);
    return call.raw().answer != nullptr && (!needs_reply_to_ || (reply_to && !reply_to->value().empty()));
}

// Moves the job to a worker or into the queue, or returns why it cannot run.
std::optional<answer> server::dispatch(job& next) {
    if (next.is_waiter && config_.max_waiting && count_waiters() > *config_.max_waiting)
        return answer(errors::too_many_waiting,
                      sdk::join("max_waiting (", *config_.max_waiting, ") requests are waiting; try again later"));
    if (next.call.what == operation::open) {
        const auto is_conversation = [](const auto& one) { return !one.second.conversation.empty(); };
        serve();
        if (std::ranges::count_if(slots_, is_conversation) >= config_.max_conversations)
            return answer(errors::too_many_conversations,
                          sdk::join("max_conversations (", config_.max_conversations, ") are open; try again later"));
        const std::string id = new_conversation_id();
        const std::uint64_t number = add_worker(id);
        conversations_[id] = number;
        return submit(number, std::move(next)), std::nullopt;
    }
    const std::string id = next.call.conversation;
    if (id.empty()) return queued_.push_back(std::move(next)), std::nullopt;
    const auto found = conversations_.find(id);
    if (found == conversations_.end()) {
        if (const auto ended = std::ranges::find(ended_, id, &ended_conversation::id); ended != ended_.end()) return ended->why;
        return answer(errors::unknown_conversation,
                      "the conversation is not open on this server; if it was not committed, it has been backed out");
    }
    const operation what = next.call.what;
    if (what == operation::backout) end_waits_of(id);
    submit(found->second, std::move(next));
    if (what == operation::commit || what == operation::backout)
        end_conversation(id, {errors::conversation_ended, what == operation::commit ? "the conversation is being committed"
                                                                                    : "the conversation has ended with a backout"});
    return {};
}

std::uint64_t server::add_worker(const std::string& conversation) {
    const std::uint64_t number = ++next_number_;
    const auto report = [this, number](job done, answer result, bool is_connected) {
        post([this, number, is_connected, done = std::move(done), result = std::move(result)]() mutable {
            finished(number, done, std::move(result), is_connected);
        });
    };
    slots_.emplace(number, slot{std::make_unique<worker>(host(), config_, exits_, report), conversation});
    return number;
}

void server::submit(std::uint64_t to, job next) {
    slot& target = slots_.at(to);
    ++target.running;
    target.runner->submit(std::move(next));
}

std::size_t server::count_waiters() const {
    std::size_t count = 0;
    for (const auto& [number, open] : sends_) count += open.waiters;
    return count;
}

void server::end_waits_of(const std::string& conversation) {
    for (const auto& [number, open] : sends_)
        for (const pending_get& get : open.gets)
            if (get.conversation == conversation) *get.is_wait_ended = true;
}

bool server::has_room_to_wait() const {
    return std::ranges::count_if(slots_, [](const auto& entry) { return entry.second.is_waiting; }) < config_.max_connections;
}

// False: the pool is busy, and the job has not been moved.
bool server::start_pooled(job& next) {
    if (*next.is_cancelled) return true;
    const auto is_busy = [](const auto& entry) { return entry.second.conversation.empty() && entry.second.running != 0; };
    const auto is_idle = [](const auto& entry) { return entry.second.conversation.empty() && entry.second.running == 0; };
    const std::uint32_t limit = config_.max_connections + (has_room_to_wait() ? 0 : 1);
    if (std::ranges::count_if(slots_, is_busy) >= limit) return false;
    const auto idle = std::ranges::find_if(slots_, is_idle);
    const std::uint64_t number = idle != slots_.end() ? idle->first : add_worker("");
    slots_.at(number).is_waiting = next.call.may_wait();
    submit(number, std::move(next));
    return true;
}

void server::park(job waiter) {
    parked_.push_back(std::move(waiter));
    host().count("rpc_waits_queued", 1);
    if (std::exchange(has_parked_, true)) return;
    host().warn(sdk::join("all max_connections (", config_.max_connections,
                          ") wait for messages, so further waits are queued and counted; raise it, or limit them with max_waiting"));
}

// A job whose deadline has passed, or whose caller has gone, needs a worker only for a moment.
void server::requeue_ended_waits() {
    for (job& waiter : std::exchange(parked_, {})) {
        if (*waiter.is_cancelled) continue;
        std::deque<job>& destination = waiter.call.may_wait() ? parked_ : queued_;
        destination.push_back(std::move(waiter));
    }
}

void server::start_queued_jobs() {
    if (parked_checked_.is_due(tick)) requeue_ended_waits();
    while (!parked_.empty() && has_room_to_wait() && start_pooled(parked_.front())) parked_.pop_front();
    for (; !queued_.empty(); queued_.pop_front()) {
        job& next = queued_.front();
        if (next.call.may_wait() && !has_room_to_wait())
            park(std::move(next));
        else if (!start_pooled(next))
            return;
    }
}

void server::serve() {
    const auto oldest = broker::clock::now() - std::chrono::milliseconds(config_.conversation_timeout_ms);
    for (const auto& [number, one] : slots_) {
        if (one.running != 0 || one.idle_since > oldest || !conversations_.contains(one.conversation)) continue;
        host().count("conversations_expired", 1);
        end_conversation(one.conversation, {errors::conversation_expired,
                                            sdk::join("the conversation was backed out, because it had no call for conversation_timeout (",
                                                      sdk::detail::duration_text(config_.conversation_timeout_ms), ')')});
    }
    std::erase_if(slots_, [&](const auto& one) {
        return one.second.running == 0 && !one.second.conversation.empty() && !conversations_.contains(one.second.conversation);
    });
    start_queued_jobs();
}

void server::finished(std::uint64_t by, const job& done, answer result, bool is_connected) {
    const auto found = slots_.find(by);
    if (found == slots_.end()) return;
    slot& from = found->second;
    --from.running;
    from.is_waiting = false;
    from.idle_since = broker::clock::now();
    if (result.depends_on_length_unit && !std::exchange(has_warned_of_unit_, true))
        host().warn(
            "a record has characters of several bytes, and the lengths of `fields` count characters; set length_unit: bytes for the "
            "records of C and COBOL programs, or length_unit: characters");
    if (!is_connected)
        end_conversation(from.conversation, {errors::conversation_ended, "the conversation was backed out: " + result.error()});
    // A caller that repeats a commit learns the result of the first.
    if (const auto ended = std::ranges::find(ended_, from.conversation, &ended_conversation::id);
        done.call.what == operation::commit && ended != ended_.end())
        ended->why = result.error().empty() ? answer(errors::conversation_ended, "the conversation has ended with a commit") : result;
    if (is_connected && done.call.what == operation::open) result.text("conversation", from.conversation);
    respond(done, result);
}

// If nobody receives the answer, an error becomes the outcome of the message.
void server::respond(const job& done, const answer& result) {
    const auto found = sends_.find(done.send);
    if (found == sends_.end()) return;
    if (done.is_waiter) --found->second.waiters;
    const sdk::send_call& call = *found->second.call;
    const sdk::message_view question = call[done.index];
    const std::string body = done.call.id ? answer(result).text("id", *done.call.id).body() : result.body();
    sdk::metadata_block metadata;
    metadata.text(keys::content_type, "application/json");
    if (question.metadata().get("http_method")) metadata.text("http_status_code", sdk::join(result.http_status()));
    if (!result.consumed_id.empty()) metadata.text("mqb.reader.message_id", result.consumed_id);
    mqb_message response{};
    std::ranges::copy(question.id(), response.id);
    response.payload = sdk::borrowed(body);
    response.metadata = metadata.buffer();
    if (!result.error().empty()) host().count("rpc_errors", 1);
    if (result.is_abandoned) {
        host().count("rpc_abandoned", 1);
        call.done(done.index);
        if (done.call.what == operation::receive) call.outcome(done.index).number = MQB_DISCARDED;
    } else if ((has_caller(call, done.index) && call.answer(done.index, response)) || result.error().empty()) {
        call.done(done.index);
    } else if (result.http_status() == errors::unavailable.http_status) {
        call.uncertain(done.index, result.error());
    } else {
        call.refused(done.index, result.error());
    }
    if (--found->second.unanswered != 0) return;
    found->second.call.complete(sdk::status::done);
    sends_.erase(found);
}

// serve() disconnects its worker when that is idle, which backs out whatever is not committed.
void server::end_conversation(std::string id, answer why) {
    if (conversations_.erase(id) == 0) return;
    ended_.push_back({std::move(id), std::move(why)});
    if (ended_.size() > max_remembered_conversations) ended_.pop_front();
}

// The caller will not learn the results, so its conversations must not be committed.
void server::abandon(std::uint64_t id) {
    const auto found = std::ranges::find(sends_, id, [](const auto& one) { return one.second.call.id(); });
    if (found == sends_.end()) return;
    *found->second.is_cancelled = true;
    for (const std::string& conversation : found->second.conversations)
        end_conversation(conversation,
                         {errors::conversation_ended, "the conversation was backed out, because one of its calls was cancelled"});
    found->second.call.complete(sdk::status::cancelled);
    sends_.erase(found);
}

void server::fail_all(const sdk::failure& why) noexcept {
    for (auto& [number, one] : sends_) *one.is_cancelled = true, one.call.complete(why);
    sends_.clear();
}

void server::close() noexcept {
    queued_.clear();
    parked_.clear();
    departed_.clear();
    conversations_.clear();
    slots_.clear();
}

}  // namespace mqb::ibmmq::rpc
