// phase_cursor: how far one sequence is, kept from run to run.
#pragma once

#include "core/structural/phase_marks.hpp"

#include <cstddef>
#include <memory>
#include <string>

namespace mqb::core {

// The mark is the number of the phase that was reached, from 0, a space, and the types of all endpoints: "1 first,second".
struct phase_cursor {
    std::shared_ptr<phase_marks> in;  // null: it is kept in no file
    std::string store;
    std::string id;
    std::string types;

    // The phase to begin with. Fails where the mark is of another list of endpoints, or is none, and for what the store says.
    [[nodiscard]] result<std::size_t> load(std::size_t count) const;
    [[nodiscard]] result<void> save(std::size_t phase) const;
    [[nodiscard]] result<std::size_t> phase_of(const std::string& mark, std::size_t count) const;
    [[nodiscard]] std::string mark_of(std::size_t phase) const { return std::to_string(phase) + ' ' + types; }
    [[nodiscard]] std::string key() const { return "sequence:" + id; }
};

}  // namespace mqb::core
