// What the events of one file tell about its writers.
#pragma once

#include "file_probe.hpp"

namespace mqb::file {

// A link is created without being opened, and truncate() modifies a file that is not open. No closing follows those.
struct writer_events {
    enum class activity { none, created, opened, written, modified, closed };

    activity last = activity::none;
    // Of readers and writers. The kernel merges equal events that follow each other, so this is only evidence.
    unsigned open_count = 0;

    void note_opening() noexcept {
        ++open_count;
        if (last == activity::created) last = activity::opened;
    }
    void note_change() noexcept { last = last == activity::opened || last == activity::written ? activity::written : activity::modified; }
    void note_closing(bool was_writable) noexcept {
        if (open_count > 0) --open_count;
        if (was_writable) last = activity::closed;
    }

    // One opening is that of the caller. Another one can be a second writer, or one that has come back.
    [[nodiscard]] writer_state state() const noexcept {
        if (last == activity::closed && open_count <= 1) return writer_state::closed;
        if (last == activity::modified) return writer_state::unclosed;
        return last == activity::written ? writer_state::present : writer_state::unknown;
    }
};

}  // namespace mqb::file
