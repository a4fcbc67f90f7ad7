// Entered: which function of the plugin runs, kept where the parent process can read it after a crash, and the edge at which an
// exception of the plugin becomes a failure of the case.
#pragma once
#include "remarks.hpp"
#include "rules.hpp"
#include "sdk/crash/crash_site.hpp"

#include <exception>

namespace mqb::conformance {

// Shared between the process that runs a case and its parent.
struct trail {
    char where[96] = {};
    std::array<char, 96> crashed_in{};  // the function, if a thread of the plugin has crashed and had reported one
    decltype(crash::crash_site::text) crash_site{};
    remarks said;
    bool is_killed_by_case = false;
};
trail* make_trail();
void use_trail(trail*);
trail& current_trail() noexcept;
// [any] Notes a reason or a warning of the plugin.
void hear(std::string_view text) noexcept;
// [any] Says what is going on now. Null: nothing of the plugin's.
void mark(const char* where) noexcept;

// Depth of plugin calls of this thread, for the rule that `done` is never inside a start or a cancel.
struct inside {
    const void* start = nullptr;  // the call struct of the start that runs on this thread
    bool cancel = false;
};
inside& inside_now() noexcept;

// Calls into the plugin.
template <class Work>
auto enter(const char* where, Work work) -> decltype(work()) {
    mark(where);
    struct unmark {
        ~unmark() { mark(nullptr); }
    } at_end;
    try {
        return work();
    } catch (const std::exception& e) { fail(rules::no_exception, std::string(where) + " threw: " + e.what()); } catch (const failure&) {
        throw;
    } catch (const skipped&) { throw; } catch (...) {
        fail(rules::no_exception, std::string(where) + " threw something that is not a std::exception");
    }
}

}  // namespace mqb::conformance
