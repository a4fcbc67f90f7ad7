// Says where an evaluation has failed: the line, the operands and the array element. Nothing here runs unless one fails.
#pragma once

#include "core/expressions/machine.hpp"

#include <span>
#include <string>
#include <utility>
#include <vector>

namespace mqb::core::expressions {

struct closure_frame {
    const node* body = nullptr;
    value position;  // the closure's last parameter, which for an array is the index
};

// A failure that has left at least one closure.
struct closure_failure : mistake {
    std::vector<closure_frame> frames;  // innermost first
};

// Refuses the result of a closure.
[[noreturn]] inline void fail_in_closure(const node& body, const value& position, std::string text) {
    throw closure_failure{{body.offset, body.length, std::move(text)}, {{&body, position}}};
}

// Returns work(). A failure that leaves it gains a frame with position().
template <class Position, class Work>
[[gnu::always_inline]] inline auto in_closure(const node& body, Position position, Work work) {
    try {
        return work();
    } catch (const limit_exceeded&) { throw; } catch (closure_failure& failure) {
        failure.frames.push_back({&body, position()});
        throw;
    } catch (mistake& failure) { throw closure_failure{std::move(failure), {{&body, position()}}}; }
}

// Fills in mistake::context, unless memory is short.
[[nodiscard]] mistake with_context(const code& program_code, mistake failure, std::span<const closure_frame> frames = {});

}  // namespace mqb::core::expressions
