// phase_marks: where a sequence keeps how far it is, from one run to the next. The host has one on files.
#pragma once

#include "core/result.hpp"

#include <optional>
#include <string>

namespace mqb::core {

// Thread-safe. May block for as long as a small file takes.
class phase_marks {
public:
    virtual ~phase_marks() = default;
    // What is wrong with a store by its name alone, for people; empty: nothing.
    [[nodiscard]] virtual std::string fault_of(const std::string& store) const = 0;
    // None: nothing was saved under that key.
    [[nodiscard]] virtual result<std::optional<std::string>> load(const std::string& store, const std::string& key) = 0;
    // On the disk when it returns.
    [[nodiscard]] virtual result<void> save(const std::string& store, const std::string& key, const std::string& value) = 0;
};

}  // namespace mqb::core
