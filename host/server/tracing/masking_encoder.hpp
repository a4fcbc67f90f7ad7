// Encodes journal entries without the secrets of the route files, which a reader of the journal may not know.
//
// A search for secrets costs system calls, so there is one for each block. The rare block that has a secret is encoded again.
#pragma once

#include "core/logger.hpp"
#include "host/state/journal_block.hpp"

namespace mqb::host {

class masking_encoder {
public:
    explicit masking_encoder(const core::logger& log) : log_(log) {}

    [[nodiscard]] bool empty() const noexcept { return encoder_.empty(); }
    [[nodiscard]] bool is_full() const noexcept { return encoder_.is_full(); }

    void add(const state::journal_entry& entry) {
        for (const std::string* value : {&entry.sender_id, &entry.correlation_id, &entry.key}) {
            append_with_cut_mark(texts_, *value);
            texts_ += ' ';
        }
        if (empty() || entry.destinations != destinations_) {
            destinations_ = entry.destinations;
            texts_ += destinations_;
        }
        encoder_.add(entry);
    }

    // The block keeps the hashes of the original values, so that a search finds them.
    [[nodiscard]] state::journal_block take() {
        state::journal_block block = encoder_.take();
        if (log_.without_secrets(texts_) != texts_) {
            (void)state::decode_journal_block(block.bytes, [this](const state::journal_entry& entry) { encoder_.add(masked(entry)); });
            block.bytes = encoder_.take().bytes;
        }
        texts_.clear();
        return block;
    }

private:
    static void append_with_cut_mark(std::string& text, const std::string& value) {
        text += value;
        if (value.size() == state::max_journal_value) text += "…";
    }

    [[nodiscard]] state::journal_entry masked(state::journal_entry entry) const {
        for (std::string* value : {&entry.sender_id, &entry.correlation_id, &entry.key}) {
            if (value->empty()) continue;
            std::string marked;
            append_with_cut_mark(marked, *value);
            const std::string shown = log_.without_secrets(marked);
            if (shown == marked) continue;
            entry.masked_tags += state::journal_tag(*value);
            *value = shown;
        }
        entry.destinations = log_.without_secrets(entry.destinations);
        return entry;
    }

    const core::logger& log_;
    state::journal_encoder encoder_;
    std::string texts_;         // what the block's entries took from messages
    std::string destinations_;  // of the last entry
};

}  // namespace mqb::host
