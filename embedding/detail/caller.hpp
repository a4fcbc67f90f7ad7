// Identifies the thread of the application on whose behalf a publisher or a consumer is called. Private.
#pragma once

#include <atomic>
#include <cstdint>

namespace mqb::embedding {

// Unlike a std::thread::id, it is never reused.
using caller_id = std::uint64_t;
// For work that is tied to no single thread, such as an asynchronous call.
inline constexpr caller_id any_caller = 0;

// A binding, whose own threads make the calls, assigns the id of the thread that has asked for them.
inline caller_id& current_caller() {
    static std::atomic<caller_id> last{any_caller};
    thread_local caller_id current = ++last;
    return current;
}

}  // namespace mqb::embedding
