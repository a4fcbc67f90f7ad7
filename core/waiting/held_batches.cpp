#include "core/waiting/held_batches.hpp"

namespace mqb::core {

void held_batches::settle(const batch_place& place, const settle_entry& entry) {
    if (unflushed_.empty() || unflushed_.back()->batch != place.batch) {
        unflushed_.push_back(&settlements_.take([this](settlement& created) {
            created.owner = this;
            created.done = [](call& ended, status /*answer*/) noexcept {
                auto& own = static_cast<settlement&>(ended);
                own.owner->on_settled(own);
            };
        }));
        unflushed_.back()->batch = place.batch;
    }
    settlement& open = *unflushed_.back();
    settle_entry& copy = open.copies.emplace_back(entry);
    copy.index = place.index;
    const std::string& reason = open.reasons.emplace_back(std::string_view{entry.reason});
    copy.reason = {reason.data(), reason.size()};
    if (entry.reply != nullptr) copy.reply = &open.replies.emplace_back(*entry.reply).get();
}

void held_batches::flush() {
    for (settlement* const next : std::exchange(unflushed_, {})) {
        next->answers.assign(next->copies.size(), outcome{});
        next->entries = list<const settle_entry>{next->copies};
        next->outcomes = list<outcome>{next->answers};
        if (source_.settle(*next) != status::pending) on_settled(*next);
    }
}

// A message whose settlement was not accepted comes again from the source.
void held_batches::on_settled(settlement& ended) {
    void* const batch = ended.batch;
    const std::size_t count = ended.copies.size();
    ended.copies.clear();
    ended.reasons.clear();
    ended.replies.clear();
    ended.texts.clear();
    settlements_.give_back(ended);
    release(batch, count);
}

void held_batches::release(void* batch, std::size_t holds) {
    batch_state& state = batches_.at(batch);
    state.holds -= holds;
    if (state.holds != 0) return;
    const bool is_freed = state.is_freed;
    batches_.erase(batch);
    if (is_freed) source_.free_batch(batch);
}

void held_batches::free_batch(void* batch) {
    const auto found = batches_.find(batch);
    if (found == batches_.end()) return source_.free_batch(batch);
    found->second.is_freed = true;
}

}  // namespace mqb::core
