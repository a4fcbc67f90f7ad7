// library_ranges: which addresses belong to which plugin library, prepared for a signal handler.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string_view>

namespace mqb::crash {

// Called once after a library was opened. name: what a crash line says. label: which file it is; its build id is appended.
void note_library_ranges(const std::filesystem::path& real_path, std::string_view name, std::string_view label);

// The name of the plugin library that has code at the address; null when it is none. Async-signal-safe.
[[nodiscard]] const char* library_at(std::uintptr_t address) noexcept;

// The same with the details, which are null if there is no such library.
struct code_location {
    const char* name = nullptr;
    const char* label = nullptr;
    std::uintptr_t offset = 0;  // as addr2line takes it
};
[[nodiscard]] code_location locate_code(std::uintptr_t address) noexcept;

}  // namespace mqb::crash
