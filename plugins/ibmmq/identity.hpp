// What identifies a message for exactly-once delivery.
#pragma once

#include "field.hpp"

#include <mqb/sdk/stamp.hpp>

#include <set>

namespace mqb::ibmmq {

// IBM MQ does not keep a MsgId unique: the parts of a group may share one, and so do the messages of a program that reuses its descriptor.
// Outputs store a hash of this text, so it must not change.
inline std::string identity_of(const MQMD& descriptor) {
    return sdk::join(descriptor.MsgSeqNumber, '/', descriptor.Offset, '/', bytes_in(descriptor.MsgId), bytes_in(descriptor.CorrelId),
                     bytes_in(descriptor.GroupId), text_in(descriptor.PutDate), text_in(descriptor.PutTime));
}

// The latest stamps since the last backout. Only a backout redelivers, so a stamp that recurs here belongs to a second message,
// which the output would skip as a duplicate. Both were put within 10 ms, so they are close together in the queue.
class recent_stamps {
public:
    // False: it is already there.
    bool add(const sdk::stamp& stamp) {
        if (newer_.size() == generation_size) older_ = std::exchange(newer_, {});
        const entry hashes{stamp.id, stamp.digest};
        return newer_.insert(hashes).second && !older_.contains(hashes);
    }
    void clear() noexcept {
        newer_.clear();
        older_.clear();
    }

private:
    using entry = std::pair<sdk::stamp_hash, sdk::stamp_hash>;
    static constexpr std::size_t generation_size = 4096;

    std::set<entry> newer_;
    std::set<entry> older_;
};

}  // namespace mqb::ibmmq
