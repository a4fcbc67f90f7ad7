// An array that grows in the arena of an evaluation.
#pragma once

#include "core/expressions/functions.hpp"
#include "core/expressions/machine.hpp"

#include <algorithm>

namespace mqb::core::expressions::library {

template <class T>
class builder {
public:
    explicit builder(const call& c, std::size_t capacity = 4) : memory_(c.by.memory()), storage_(memory_.array<T>(capacity)) {}

    // Adds elements for the caller to fill.
    std::span<T> extend(std::size_t count) {
        if (count > storage_.size() - size_) grow(count);
        size_ += count;
        return storage_.first(size_).last(count);
    }
    void push(const T& item) { extend(1)[0] = item; }
    void clear() noexcept { size_ = 0; }
    [[nodiscard]] std::size_t size() const noexcept { return size_; }
    [[nodiscard]] std::span<T> items() const noexcept { return storage_.first(size_); }
    [[nodiscard]] value finish() const noexcept { return value::of(std::span<const T>{items()}); }

private:
    [[gnu::noinline]] void grow(std::size_t count) {
        const std::span<T> larger = memory_.array<T>(std::max(size_ + count, size_ * 2));
        std::copy_n(storage_.data(), size_, larger.data());
        storage_ = larger;
    }

    arena& memory_;
    std::span<T> storage_;
    std::size_t size_ = 0;
};

}  // namespace mqb::core::expressions::library
