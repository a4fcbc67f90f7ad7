// ledger_dead: what becomes of a message that can never be delivered.
#include "core/broken_record.hpp"
#include "core/ledger/branch_receipts.hpp"
#include "core/ledger/dead_letter_metadata.hpp"
#include "core/ledger/ledger_ops.hpp"
#include "core/text/quotations.hpp"

#include <algorithm>
#include <utility>

namespace mqb::core {

std::string_view to_text(death why) noexcept {
    switch (why) {
        case death::refused: return "refused";
        case death::given_up: return "exhausted";
        case death::max_deliveries: return "max_deliveries";
        case death::skipped: return "skipped";
    }
    return "";
}

// A batch with records that are none, or with a message to skip: those are buried, and only the others are given on.
status ledger::present_sound(ledger_batch& b, receive_call& upper) {
    auto p = std::make_unique<presentation>();
    b.untouched = false;
    b.first.freed = true;  // nobody has it as a whole
    const std::uint64_t now = clock_.now_wall();
    for (std::uint32_t i = 0; i < b.messages.count; ++i) {
        if (is_skipped(b.messages[i])) {
            bury_skipped(b, i);
            continue;
        }
        if (!is_broken_record(b.messages[i])) {
            b.states[i] = entry_state::open_again;
            ++b.presented;
            p->places.push_back({&b, i});
            p->messages.push_back(b.messages.copy(i));
            continue;
        }
        failure_note& note = b.redelivery_of(i).note;
        note.endpoint = policy_.input;
        const std::string reason{reason_of_broken_record(b.messages[i])};
        note.error = policy_.listener ? policy_.listener->without_secrets(reason) : reason;
        note.error = mark_quotations(note.error, b.messages[i].payload.text());
        note.attempts = 1;
        note.is_unreadable = true;
        note.first_at = note.last_at = now;
        die(b, i, death::refused);
    }
    if (!p->places.empty()) {
        upper.messages = message_list{std::span<const message>{p->messages}};
        upper.batch = p.get();
        again_.push_back(std::move(p));
    }
    if (dying_) bury_collected();
    advance_all();  // what the source itself takes back
    return status::ok;
}

void ledger::die(ledger_batch& b, std::uint32_t index, death why) {
    const failure_note& note = b.redelivery_of(index).note;
    if (policy_.on_error == error_policy::reject && (promised_.dispositions & bit(disposition::reject))) {
        settle_entry e;
        e.index = index;
        e.what = disposition::reject;
        e.reason = {note.error.data(), note.error.size()};
        return decide(b, e, fate::rejected);
    }
    if (policy_.on_error == error_policy::stop || !policy_.store) return stop_for(b, index);
    // An outage makes many requests expire in a row, so they do not count towards stop_after.
    b.redelivery_of(index).counts_as_dead = why != death::skipped && !note.has_expired;
    if (!dying_) dying_ = std::make_unique<bury_op>();
    b.states[index] = entry_state::burying;
    dying_->places.push_back({&b, index});
    dying_->why.push_back(why);
}

// The message stays where it is and comes again from the source, later.
void ledger::stop_for(ledger_batch& b, std::uint32_t index) {
    b.states[index] = entry_state::waiting;
    const failure_note& note = b.redelivery_of(index).note;
    if (!policy_.listener) return;
    const std::string reason = note.error.empty() ? "" : ": " + note.error;
    if (is_broken_record(b.messages[index]))
        policy_.listener->on_halt(cause_code::record_unreadable, note.endpoint + ": a record cannot be read" + reason);
    else
        policy_.listener->on_halt(cause_code::message_refused, note.endpoint + ": refused a message" + reason);
}

// In parts, so that a store which has room for some of them takes those.
void ledger::bury_collected() {
    constexpr std::size_t most_letters = 128;
    const std::unique_ptr<bury_op> collected = std::move(dying_);
    measure_dead_rows(collected->places);
    std::vector<bury_op*> parts;
    for (std::size_t from = 0; from < collected->places.size(); from += most_letters) {
        bury_op& op = *burials_.emplace_back(std::make_unique<bury_op>());
        parts.push_back(&op);
        const std::size_t count = std::min(most_letters, collected->places.size() - from);
        for (std::size_t k = from; k < from + count; ++k) add_letter(op, collected->places[k], collected->why[k]);
    }
    for (bury_op* op : parts) {
        op->self = this;
        op->done = [](call& c, status answer) noexcept {
            auto& ended = static_cast<bury_op&>(c);
            ended.self->buried(ended, answer);
        };
        op->letters = op->all;
        op->is_running = true;
        const status answer = policy_.store->bury(*op);
        if (answer != status::pending) buried(*op, answer);
    }
}

void ledger::add_letter(bury_op& op, const entry_place& place, death why) {
    const auto [b, index] = place;
    ++b->calls;
    ++burying_;
    op.places.push_back(place);
    const message* what = &b->messages[index];
    if (const auto& reply = b->redelivery_of(index).undeliverable_reply) what = &reply->get();
    if (is_broken_record(*what)) {
        const text_edit reason{broken_key};
        message& record = op.records.emplace_back(*what);
        record.metadata = op.blocks.emplace_back(edited(record.metadata, {&reason, 1})).get();
        what = &record;
    }
    if (policy_.receipts) b->redelivery_of(index).note.receipts = policy_.receipts->saved(what->id);
    failure_note& note = op.notes.emplace_back(b->redelivery_of(index).note);
    note.error = show_quotations(note.error);
    note.is_past_input_steps = policy_.is_past_input_steps;
    op.all.push_back({policy_.route, why, &note, what, locate(op, place, *what)});
}

// Null if the leaf adds nothing. A dead letter never waits for the response.
const message* ledger::locate(bury_op& op, const entry_place& place, const message& letter) {
    if (!asks_origin_) return nullptr;
    const auto batch = reinterpret_cast<std::uintptr_t>(place.batch->leaf);
    origin_call_.id = "origin";
    origin_call_.request = R"({"batch":)" + std::to_string(batch) + R"(,"index":)" + std::to_string(place.index) + '}';
    origin_call_.answer.clear();
    origin_call_.texts.clear();
    origin_call_.done = [](call&, status) noexcept {};
    const status answer = leaf_->control(origin_call_);
    asks_origin_ = answer != status::pending;
    if (answer != status::ok) return nullptr;
    counted_block metadata = with_source_entries(letter.metadata, origin_call_.answer);
    if (metadata.get().is_null()) return nullptr;
    message& located = op.records.emplace_back(letter);
    located.metadata = op.blocks.emplace_back(std::move(metadata)).get();
    return &located;
}

void ledger::buried(bury_op& op, status answer) {
    op.is_running = false;
    const std::size_t count = op.places.size();
    const auto [last_batch, last_index] = op.places.back();
    const failure_note last = last_batch->redelivery_of(last_index).note;  // copied: its batch may be released below
    const bool has_skipped = std::ranges::count(op.all, death::skipped, &dead_letter::why) != 0;
    const bool discards = policy_.discards_unstored && !has_skipped && answer != status::ok && answer != status::cancelled;
    burying_ -= count;
    for (const auto& [b, index] : op.places) {
        --b->calls;
        auto& reply = b->redelivery_of(index).undeliverable_reply;
        if (reply && answer != status::ok)
            on_warning("a reply whose caller had gone could not be dead-lettered; the message that was read for it is lost");
        reply.reset();
        if (answer != status::ok) b->redelivery_of(index).counts_as_dead = false;  // it will die once more
        book_burial(*b, index, answer, discards);
        to_advance_.push_back(b);
    }
    const std::string text{op.texts.best(whole_call)};
    if (answer != status::ok) longest_dead_row_ = 0;
    std::erase_if(burials_, [&](const auto& x) { return x.get() == &op; });
    advance_queued();
    release_all_done();
    check_endings();
    wake_parked_receive();
    if (!policy_.listener || answer == status::cancelled) return;
    const std::string problem = std::string{unwritable_dead_letters} + ": " + (text.empty() ? std::string{to_text(answer)} : text);
    if (discards) on_count("messages_lost", static_cast<std::int64_t>(count));
    if (discards) return on_warning(problem + "; the input cannot wait, so messages that fail are discarded");
    if (has_skipped) policy_.listener->on_skipped(answer == status::ok ? "" : problem);
    if (answer == status::ok) policy_.listener->on_dead_lettered(count, last);
    if (answer != status::ok)
        policy_.listener->on_halt(cause_code::dead_letters_unwritable, problem);
    else if (policy_.stop_after && longest_dead_row_ >= policy_.stop_after)
        policy_.listener->on_halt(cause_code::too_many_dead_letters,
                                  std::to_string(longest_dead_row_) +
                                      " messages in a row were dead-lettered (see dead_letters.stop_after)" +
                                      (last.error.empty() ? "" : "; last reason: " + last.error));
}

// A message whose lane has died meanwhile comes again from the source. One that could not be written goes back there, if it takes it.
void ledger::book_burial(ledger_batch& b, std::uint32_t index, status answer, bool discards) {
    if (promised_.unit == settle_unit::prefix && !b.group(index).lane->takes_settles()) {
        make_final(b, index, fate::returned);
        return forget_final(*b.group(index).lane);
    }
    // A part of it has gone back to the source meanwhile, and so does the rest of it.
    if (promised_.unit == settle_unit::batch && b.gives_back) return make_final(b, index, fate::returned);
    settle_entry e;
    e.index = index;
    if (answer == status::ok || discards) {
        const std::string_view reason = discards ? "discarded" : "dead_lettered";
        e.reason = {reason.data(), reason.size()};
        return decide(b, e, discards ? fate::discarded : fate::dead_lettered);
    }
    const std::uint64_t pause = pause_before(b.redelivery_of(index).presentations);
    if (!(promised_.dispositions & bit(disposition::nack))) {
        if (presents_ && policy_.retries_from_memory) return wait_for_again(b, index, pause);
        b.states[index] = entry_state::open_again;  // undecided, and nobody has it
        return return_one(b, index);
    }
    constexpr std::string_view reason = unwritable_dead_letters;
    e.what = disposition::nack;
    e.delay_ns = pause;
    e.reason = {reason.data(), reason.size()};
    decide(b, e, fate::nacked);
}

void ledger::resume() {
    forget_dead_rows();
    wake_parked_receive();
}

void ledger::cancel_burials() {
    for (auto& op : burials_)
        if (op->is_running) policy_.store->cancel(*op);
}

}  // namespace mqb::core
