#include "host/state/dead_letter_source.hpp"

#include "core/ledger/branch_receipts.hpp"
#include "core/route/chain/dead_letter_expiry.hpp"
#include "core/wall_time.hpp"
#include "host/state/letter_stamp.hpp"
#include "host/state/replay_claim.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <thread>
#include <utility>

namespace mqb::state {

namespace {

using core::status;

constexpr std::uint32_t heads_at_a_time = 512;

// What the buffers of one message point into.
struct letter_owner : core::buffer_owner {
    explicit letter_owner(letter_content c) : buffer_owner{sizeof(buffer_owner), 0, 0, &take, &give}, content(std::move(c)) {
        total_size = sizeof *this + content.metadata.size() + (content.payload ? content.payload->size() : 0);
    }
    static void take(buffer_owner* self) { static_cast<letter_owner*>(self)->users.fetch_add(1, std::memory_order_relaxed); }
    static void give(buffer_owner* self) {
        auto* mine = static_cast<letter_owner*>(self);
        if (mine->users.fetch_sub(1, std::memory_order_acq_rel) == 1) delete mine;
    }
    std::atomic<std::uint64_t> users{1};
    letter_content content;
};

core::buffer view(const std::string& bytes, letter_owner& in) {
    return {reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size(), &in};
}

}  // namespace

struct dead_letter_source::batch {
    ~batch() {
        for (letter_owner* owner : owners) letter_owner::give(owner);
    }
    void add(const letter& head, letter_content content) {
        auto* owner = new letter_owner{std::move(content)};
        owners.push_back(owner);
        ids.push_back(head.id);
        core::message& m = messages.emplace_back();
        m.id = owner->content.message_id;
        m.lane = owner->content.lane;
        m.delivery_count = head.attempts == UINT32_MAX ? head.attempts : head.attempts + 1;
        if (owner->content.payload) m.payload = view(*owner->content.payload, *owner);
        if (!owner->content.metadata.empty()) m.metadata = view(owner->content.metadata, *owner);
    }
    std::vector<core::message> messages;
    std::vector<letter_owner*> owners;
    std::vector<std::int64_t> ids;
    std::vector<bool> settled;
};

struct dead_letter_source::answer_mail : core::mail {
    core::call* to = nullptr;
    status answer = status::ok;
};

dead_letter_source::dead_letter_source(std::filesystem::path file, letter_filter filter, core::mailbox& box, text_filter clean,
                                       letter_screen admits)
    : file_(std::move(file)), filter_(std::move(filter)), box_(box), clean_(std::move(clean)), admits_(std::move(admits)) {}

dead_letter_source::~dead_letter_source() = default;

core::promises dead_letter_source::promised() noexcept {
    core::promises out;
    out.flags = core::promises::acknowledges | core::promises::stable_identity | core::promises::finite | core::promises::keeps_position;
    out.unit = core::settle_unit::message;
    out.dispositions = bit(core::disposition::ack) | bit(core::disposition::nack) | bit(core::disposition::reject);
    return out;
}

void dead_letter_source::follow(replay_rules rules, std::shared_ptr<core::branch_receipts> receipts) {
    rules_ = std::move(rules);
    // Receipts are neither used nor stored across routes, because a destination can default to the name of its route.
    if (!rules_.is_redirected) receipts_ = std::move(receipts);
    if (!receipts_) return;
    receipts_->skips_branches = rules_.skips_delivered_branches;
    receipts_->route_branches = rules_.branches;
}

void dead_letter_source::prepare(const letter& head, letter_content& content) const {
    if (receipts_) receipts_->restore(content.message_id, stored_receipts(head));
    const core::buffer metadata{reinterpret_cast<const std::uint8_t*>(content.metadata.data()), content.metadata.size(), nullptr};
    const core::counted_block recorded = core::with_expiry_recorded(metadata, rules_.expiry_keys, core::marked_headers::kept);
    if (!recorded.get().is_null()) content.metadata = recorded.get().text();
    if (gives_stamps_) stamp_for_replay(head, content, !admits_, rules_.is_redirected, core::wall_time_ns());
}

letter_archive::attempt dead_letter_source::attempt_of(const batch& from, std::size_t index, std::string error) const {
    letter_archive::attempt failed{from.ids.at(index), std::move(error), core::wall_time_ns()};
    std::string receipts = receipts_ ? receipts_->saved(from.messages.at(index).id) : std::string{};
    if (!receipts.empty()) failed.receipts = std::move(receipts);
    return failed;
}

// Does the work on the thread and brings its answer through the mailbox.
void dead_letter_source::run(core::call& c, status (dead_letter_source::*work)(core::call& c)) {
    auto mail = std::make_unique<answer_mail>();
    mail->to = &c;
    mail->deliver = [](core::mail& m) noexcept {
        const std::unique_ptr<answer_mail> one{static_cast<answer_mail*>(&m)};
        one->to->done(*one->to, one->answer);
    };
    thread_.post([this, m = mail.release(), work] {
        m->answer = (this->*work)(*m->to);
        box_.put(*m);
    });
}

status dead_letter_source::connect(core::call& c) { return run(c, &dead_letter_source::open_archive), status::pending; }

status dead_letter_source::hold_claim(core::call& c) {
    if (!rules_.server) return status::ok;
    if (!claim_) claim_ = std::make_unique<replay_claim>(rules_.server, filter_.route);
    core::result<void> held = claim_->hold();
    // Only once: a replay that gets its claim back does not know what another has written meanwhile.
    if (held && rules_.server->fence_of(rules_.fence_name).epoch == 0) {
        const auto raised = rules_.server->raise_fence(rules_.fence_name, [this] { return claim_->hold().has_value(); });
        if (!raised) held = raised.error();
    }
    if (held) return status::ok;
    c.texts.set(core::whole_call, held.error().text);
    return held.error().what;
}

status dead_letter_source::open_archive(core::call& c) {
    archive_.reset();
    if (const status held = hold_claim(c); held != status::ok) return held;
    std::error_code ignored;
    if (!rules_.server && !std::filesystem::exists(file_, ignored)) {  // nothing was ever stored
        last_ = 0;
        return status::ok;
    }
    auto opened = letter_location{file_, rules_.server}.open();
    if (!opened) return c.texts.set(core::whole_call, opened.error().text), opened.error().what;
    archive_.emplace(std::move(*opened));
    if (last_) return status::ok;  // a second connect goes on where the first one stood
    const auto last = archive_->last_id();
    if (!last) return c.texts.set(core::whole_call, last.error().text), last.error().what;
    last_ = *last;
    return status::ok;
}

status dead_letter_source::receive(core::receive_call& c) { return run(c, &dead_letter_source::read), status::pending; }

status dead_letter_source::read(core::call& c) {
    auto& receive = static_cast<core::receive_call&>(c);
    std::this_thread::sleep_until(next_read_);  // for a second at most
    const auto start = std::chrono::steady_clock::now();
    if (const status held = hold_claim(c); held != status::ok) return held;
    auto made = std::make_unique<batch>();
    const auto filled = fill(*made, receive);
    if (!filled) return c.texts.set(core::whole_call, filled.error().text), status::disconnected;
    if (made->messages.empty()) return status::end;
    if (rules_.rate != 0) next_read_ = start + std::chrono::nanoseconds{std::ssize(made->messages) * 1'000'000'000 / rules_.rate};
    made->settled.resize(made->messages.size());
    receive.messages = core::message_list{std::span<const core::message>{made->messages}};
    receive.batch = made.release();
    return status::ok;
}

// Stops at the bounds of the call, the filter's limit, the end, or before what cannot be read, which the next call finds again. A letter
// that was purged meanwhile is passed over.
core::result<bool> dead_letter_source::fill(batch& to, const core::receive_call& c) {
    constexpr std::uint32_t batches_per_second = 20;
    const std::uint32_t max_messages = rules_.rate == 0 ? c.max_messages : std::min(c.max_messages, rules_.rate / batches_per_second + 1);
    std::uint64_t bytes = 0;
    while (archive_ && at_ < *last_ && to.messages.size() < max_messages) {
        const std::uint64_t left = filter_.limit == 0 ? UINT64_MAX : filter_.limit - given_;
        const auto most = static_cast<std::uint32_t>(std::min<std::uint64_t>({heads_at_a_time, left, max_messages - to.messages.size()}));
        const auto heads = archive_->list(filter_, at_, most);
        if (!heads && !to.messages.empty()) return true;
        if (!heads) return heads.error();
        if (heads->empty()) break;
        for (const letter& head : *heads) {
            if (head.id > *last_) return at_ = *last_, true;
            if (!to.messages.empty() && c.max_bytes != 0 && bytes + head.size > c.max_bytes) return true;
            if (admits_ && !admits_(head)) {
                at_ = head.id;
                ++given_;
                continue;
            }
            auto content = archive_->content(head.id);
            if (!content && !to.messages.empty()) return true;
            if (!content) return content.error();
            at_ = head.id;
            if (!*content) continue;
            prepare(head, **content);
            bytes += head.size + (*content)->metadata.size();
            ++given_;
            to.add(head, std::move(**content));
        }
    }
    return true;
}

status dead_letter_source::settle(core::settle_call& c) { return run(c, &dead_letter_source::record), status::pending; }

status dead_letter_source::record(core::call& c) {
    auto& settle = static_cast<core::settle_call&>(c);
    const auto recorded = record_entries(settle);
    if (!recorded) c.texts.set(core::whole_call, recorded.error().text);
    for (std::uint32_t i = 0; i < settle.outcomes.count; ++i)
        settle.outcomes[i].set(recorded ? core::settle_result::ok : core::settle_result::retry);
    return recorded ? status::ok : status::disconnected;
}

std::string dead_letter_source::cleaned(std::string_view error) const { return clean_ ? clean_(error) : std::string{error}; }

core::result<void> dead_letter_source::record_entries(core::settle_call& c) {
    if (!archive_) return core::failure{status::disconnected, file_.string() + ": is not open"};
    auto& from = *static_cast<batch*>(c.batch);
    std::vector<std::int64_t> gone;
    std::vector<std::string_view> replayed;
    std::vector<letter_archive::attempt> failed;
    for (std::uint32_t i = 0; i < c.entries.count; ++i) {
        const core::settle_entry entry = c.entries.copy(i);
        if (entry.what == core::disposition::ack) {
            gone.push_back(from.ids.at(entry.index));
            replayed.push_back(from.messages.at(entry.index).payload.text());
        } else {
            failed.push_back(attempt_of(from, entry.index, cleaned(entry.reason)));
        }
    }
    if (!gone.empty())
        if (auto removed = archive_->remove(gone, replayed); !removed) return removed;
    if (!failed.empty())
        if (auto added = archive_->add_attempts(failed); !added) return added;
    for (std::uint32_t i = 0; i < c.entries.count; ++i) from.settled[c.entries[i].index] = true;
    archive_->shrink();
    return {};
}

void dead_letter_source::free_batch(void* given) {
    auto* ended = static_cast<batch*>(given);
    thread_.post([this, ended] {
        const std::unique_ptr<batch> owned{ended};
        std::vector<letter_archive::attempt> failed;
        for (std::size_t i = 0; i < owned->ids.size(); ++i)
            if (!owned->settled[i]) failed.push_back(attempt_of(*owned, i, {}));
        // A fault here costs a count, not a letter.
        if (!failed.empty() && archive_) (void)archive_->add_attempts(failed);
    });
}

// Answers after everything that was posted before.
status dead_letter_source::close(core::call& c) { return run(c, &dead_letter_source::close_archive), status::pending; }

status dead_letter_source::close_archive(core::call&) {
    claim_.reset();
    archive_.reset();
    return status::ok;
}

}  // namespace mqb::state
