// The entries of the journal, and their encoding in blocks. Each entry is stored as its difference from the one before.
//
//   block  := entry*
//   entry  := changed:varint number* text*     a bit of `changed` for each member; only those members follow
//   number := varint                           XOR with the previous value
//   text   := prefix:varint suffix:varint size:varint bytes     keeps that prefix and suffix of the previous value
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::state {

// Longer ids and keys are stored and searched by their beginning.
inline constexpr std::size_t max_journal_value = 256;

struct journal_entry {
    enum flag : std::uint64_t { is_replay = 1, is_part = 2, has_shared_id = 4 };

    std::uint64_t serial = 0;  // a later entry with the same serial replaces this one
    std::uint64_t received_ms = 0;
    std::uint64_t time_ms = 0;
    std::uint64_t attempts = 0;
    std::uint64_t delivery_count = 0;
    std::uint64_t flags = 0;
    std::uint64_t first_failure_ns = 0;  // identifies the dead letter, together with the route and the id
    std::string id;                      // 16 bytes
    std::string sender_id;
    std::string correlation_id;
    std::string key;
    std::string position;  // a metadata block
    std::string outcome;
    std::string step;          // a JSON object, or empty
    std::string destinations;  // JSON objects, separated by commas
    std::string route;
    std::string source;
    std::string passed_failures;  // JSON objects, separated by commas
    std::string masked_tags;      // the journal_tag of each id or key that is stored with a secret masked

    bool operator==(const journal_entry&) const = default;
};

struct journal_block {
    std::string bytes;
    std::vector<std::uint32_t> hashes;  // of the ids and keys
    std::uint32_t count = 0;
    std::uint64_t first_ms = 0;
    std::uint64_t last_ms = 0;
};

// Hashes are stored, so this function must not change.
[[nodiscard]] std::uint32_t journal_hash(std::string_view value) noexcept;
[[nodiscard]] std::string journal_tag(std::string_view value);
[[nodiscard]] std::uint64_t journal_now_ms() noexcept;

class journal_encoder {
public:
    void add(const journal_entry& entry);
    [[nodiscard]] bool empty() const noexcept { return block_.count == 0; }
    [[nodiscard]] bool is_full() const noexcept { return block_.count >= 256 || block_.bytes.size() >= (32U << 10); }
    [[nodiscard]] journal_block take();

private:
    journal_block block_;
    journal_entry previous_;
};

// Returns false at the first malformed entry.
[[nodiscard]] bool decode_journal_block(std::string_view bytes, const std::function<void(const journal_entry&)>& visit);

}  // namespace mqb::state
