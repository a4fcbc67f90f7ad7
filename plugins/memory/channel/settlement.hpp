// settlement: who is told what becomes of the messages of a parcel.
#pragma once

#include <mqb/call.h>

#include <cstdint>
#include <string_view>

namespace mqb::memory {

// What became of an answer. late: its send had ended; repeated: there was one before; unwanted: its sender takes none.
enum class answer_fate { taken, late, repeated, unwanted };

// The reading side of some requests of one send.
class departure_listener {
public:
    // Any thread.
    virtual void sender_gone(std::string_view message_uuid) const = 0;

protected:
    ~departure_listener() = default;
};

// Threads: the calls of the consumer that settles, one at a time for each message. Counted by the parcels that name it.
class settlement {
public:
    settlement() = default;
    settlement(const settlement&) = delete;
    virtual ~settlement() = default;
    // Once for a parcel that was sent, when the channel has room for it. With no lock held, as the others.
    virtual void entered() {}
    // Once for each message, by its place in the send that brought it.
    virtual void acknowledged(std::uint32_t index) = 0;
    // The same for some in a row.
    virtual void all_acknowledged(std::uint32_t first, std::uint32_t count) {
        for (std::uint32_t i = 0; i < count; ++i) acknowledged(first + i);
    }
    // Until unwatch, the listener learns of each of these requests for whose response the sender stops waiting.
    virtual void watch(const departure_listener& /*listener*/, std::uint32_t /*first*/, std::uint32_t /*count*/) {}
    virtual void unwatch(const departure_listener& /*listener*/) noexcept {}
    virtual bool wants_responses() const noexcept { return false; }
    // Notifies the listeners of all departures so far. A host ignores those of messages that it has not received yet.
    virtual void repeat_departures() {}
    // Before acknowledged: the reader has made a dead letter of it.
    virtual void buried(std::uint32_t) {}
    // The answer to a message, before acknowledged; `asked`: the message as it was read. Borrowed.
    virtual answer_fate answered(std::uint32_t index, const mqb_message& asked, const mqb_message& answer) {
        return (void)index, (void)asked, (void)answer, answer_fate::unwanted;
    }
};

}  // namespace mqb::memory
