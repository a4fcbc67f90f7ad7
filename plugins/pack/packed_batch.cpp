#include "packed_batch.hpp"

#include <mqb/sdk/text.hpp>

#include <algorithm>
#include <new>

namespace mqb::packing {

namespace {

// NACK over REJECT over ACK: what comes again is not lost.
int weight_of(std::int32_t disposition) noexcept {
    if (disposition == MQB_ACK || disposition == MQB_REPLY) return 0;
    return disposition == MQB_REJECT ? 1 : 2;
}

constexpr std::uint64_t mixed(std::uint64_t z) noexcept {
    z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9u;
    z = (z ^ z >> 27) * 0x94d049bb133111ebu;
    return z ^ z >> 31;
}

}  // namespace

void tally::add(const sdk::settle_entry& entry) noexcept {
    const bool is_first = left == count;
    --left;
    delay_ns = std::max(delay_ns, entry.delay_ns());
    const int present = weight_of(disposition), more = weight_of(entry.disposition());
    try {
        if (more == 1 && present == 0)
            reason = count == 1 ? std::string{entry.reason()} : sdk::join("one of the ", count, " messages in it: ", entry.reason());
        else if (is_first || more > present)
            reason = entry.reason();
        else if (more == 0 && present == 0 && reason != entry.reason())
            reason.clear();  // some were delivered, some were not: as a whole it was
    } catch (const std::bad_alloc&) { reason.clear(); }
    if (more > present) disposition = more == 1 ? MQB_REJECT : MQB_NACK;
}

// A UUID of version 8.
sdk::message_id member_id(const std::uint8_t* whole, std::uint64_t number) noexcept {
    std::uint64_t first = 0, second = 0;
    for (std::size_t i = 0; i < 8; ++i) first = first << 8 | whole[i], second = second << 8 | whole[8 + i];
    const std::uint64_t high = mixed(first ^ mixed(second + number + 1)), low = mixed(second ^ mixed(high + number + 1));
    sdk::message_id id;
    for (std::size_t i = 0; i < 8; ++i) {
        id[i] = static_cast<std::uint8_t>(high >> (56 - 8 * i));
        id[8 + i] = static_cast<std::uint8_t>(low >> (56 - 8 * i));
    }
    id[6] = static_cast<std::uint8_t>(0x80 | (id[6] & 0x0f));
    id[8] = static_cast<std::uint8_t>(0x80 | (id[8] & 0x3f));
    return id;
}

}  // namespace mqb::packing
