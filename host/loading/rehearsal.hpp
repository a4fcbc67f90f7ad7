// Tries a question to a plugin in a copy of the process first, so that a new version cannot end a host whose routes are running.
#pragma once

#include "core/result.hpp"
#include "host/loading/thread_entry.hpp"

#include <chrono>
#include <functional>

namespace mqb::loading {

// The questions of this thread are rehearsed while it lives.
class rehearsal_scope {
public:
    rehearsal_scope() noexcept;
    rehearsal_scope(const rehearsal_scope&) = delete;
    rehearsal_scope& operator=(const rehearsal_scope&) = delete;
    ~rehearsal_scope();

private:
    bool was_rehearsing_;
};

// Within a rehearsal_scope, it runs `question` in a child process, and fails if that crashes, exits or does not return within the limit.
// The child has no other thread and none of the host's descriptors, so the question must be a function of memory alone.
[[nodiscard]] core::result<void> rehearse(const call_site& site, const std::function<void()>& question, std::chrono::milliseconds limit);

}  // namespace mqb::loading
