// Tries a question to a plugin in a copy of the process first, so that a new version cannot end a host whose routes are running.
#pragma once

#include "core/result.hpp"
#include "host/loading/thread_entry.hpp"

#include <chrono>
#include <functional>
#include <set>
#include <string>

namespace mqb::loading {

// While it lives, this thread's questions to these plugins are rehearsed. Name only new versions: the thread of a running one may hold
// a lock, which nothing would release in the child.
class rehearsal_scope {
public:
    explicit rehearsal_scope(std::set<std::string> plugins);
    rehearsal_scope(const rehearsal_scope&) = delete;
    rehearsal_scope& operator=(const rehearsal_scope&) = delete;
    ~rehearsal_scope();

private:
    std::set<std::string> plugins_;
    const std::set<std::string>* outer_plugins_;
};

// In the plugin's rehearsal_scope, it runs `question` in a child process, and fails if that crashes, exits or exceeds the limit.
// The child has no other thread and none of the host's descriptors, so the question must be a function of memory alone.
[[nodiscard]] core::result<void> rehearse(const call_site& site, const std::function<void()>& question, std::chrono::milliseconds limit);

}  // namespace mqb::loading
