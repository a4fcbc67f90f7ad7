// The encoding of stored state: little-endian 64-bit numbers, and texts that follow their size.
#pragma once

#include <mqb/sdk/status.hpp>

namespace mqb::windowing {

inline sdk::failure damaged_state() {
    return sdk::bad_config("the stored windows are damaged or were written by another program; restore the store or set another `table`");
}

inline void put_number(std::string& output, std::integral auto number) {
    for (int shift = 0; shift < 64; shift += 8) output += static_cast<char>(static_cast<std::uint64_t>(number) >> shift);
}

inline void put_text(std::string& output, std::string_view text) {
    put_number(output, text.size());
    output += text;
}

// Throws damaged_state() if the data ends early.
class record_reader {
public:
    explicit record_reader(std::string_view data) : rest_(data) {}

    bool at_end() const noexcept { return rest_.empty(); }
    std::string_view bytes(std::uint64_t size) {
        if (size > rest_.size()) throw damaged_state();
        const std::string_view result = rest_.substr(0, size);
        rest_.remove_prefix(size);
        return result;
    }
    std::uint64_t number() {
        std::uint64_t result = 0;
        for (const char byte : bytes(8)) result = result >> 8 | std::uint64_t{static_cast<unsigned char>(byte)} << 56;
        return result;
    }
    // A time or a count, which leaves room for arithmetic.
    std::int64_t integer() {
        const auto result = static_cast<std::int64_t>(number());
        if (result < INT64_MIN / 2 || result > INT64_MAX / 4) throw damaged_state();
        return result;
    }
    std::string_view text() { return bytes(number()); }

private:
    std::string_view rest_;
};

}  // namespace mqb::windowing
