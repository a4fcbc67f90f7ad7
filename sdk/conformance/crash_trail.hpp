// Leaves the function and the offset of a crash in the trail, for the parent process.
#pragma once

#include <string>

namespace mqb::conformance {

// In the child, from its main thread. A sanitizer keeps its own handlers, which say more.
void trail_crashes();

// Lets a crash name this library, which has been opened under `path`.
void name_in_crashes(const std::string& path);

// What a plugin runs on the calling thread, as it reports through mqb_activity. Null: nothing. Both texts live for ever.
void note_activity(const char* kind, const char* function) noexcept;

}  // namespace mqb::conformance
