// How far the most recently modified objects have been read, and the evidence by which a later version of one is recognized.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>

namespace mqb::object_store {

// Checkpoints store the result. Pieces can be chained through `seed` if each but the last has a multiple of eight bytes.
std::uint64_t digest_of(std::string_view bytes, std::uint64_t seed = 1) noexcept;

// Invariant: the first `records` records lie within the first `digested_bytes` bytes, unless that is 0.
struct object_mark {
    std::uint64_t version = 0;  // as progress::fingerprint
    std::uint64_t size = 0;
    std::uint64_t modified_ms = 0;
    std::uint64_t digested_bytes = 0;  // 0: no other version can be compared with this one
    std::uint64_t digest = 0;
    std::uint64_t id_prefix = 0;  // the first half of each message id
    std::uint64_t records = 0;
    std::uint64_t position = 0;     // the format's, after these records
    std::uint64_t last_record = 0;  // the digest of its payload, or 0 if it is known to be complete
    std::uint64_t line_offset = 0;  // where a reader can start without the bytes before it
    std::uint64_t records_before_line = 0;
    bool is_finished = false;
    bool grows = false;
};

// By the digest of the object's key. It keeps the newest 1,000 objects, the newest 1,000 that grow, and all that grew within two hours.
class object_marks {
public:
    using key_set = std::unordered_set<std::uint64_t>;

    static std::optional<object_marks> parse(std::string_view text);
    // Hexadecimal numbers, each followed by a space.
    std::string text() const;

    std::optional<object_mark> find(std::uint64_t key) const;
    key_set keys() const;
    void set(std::uint64_t key, const object_mark& mark);
    // Returns whether there was a mark.
    bool erase(std::uint64_t key);

private:
    static constexpr std::size_t kept_marks = 1000;

    struct group {
        std::unordered_map<std::uint64_t, object_mark> marks;
        std::size_t prune_at = kept_marks + kept_marks / 4;

        void prune(std::uint64_t kept_ms);
    };

    std::array<group, 2> groups_;  // the second has the objects that grow
};

}  // namespace mqb::object_store
