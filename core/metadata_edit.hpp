// metadata_edit: a metadata block like another one but for some text entries.
//
//   block := entry*
//   entry := type:u8 zero:u8 key-size:u16 value-size:u32 key value        little-endian
//
// The grammar is that of the plugin ABI (metadata.h), which core does not include.
#pragma once

#include "core/message.hpp"

#include <functional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace mqb::core {

// A counted buffer. Not thread-safe by itself; what retains the buffer's owner may be on any thread.
class counted_block {
public:
    counted_block() = default;
    explicit counted_block(std::size_t size);
    counted_block(counted_block&& other) noexcept : value_(std::exchange(other.value_, buffer{})) {}
    counted_block& operator=(counted_block&& other) noexcept {
        std::swap(value_, other.value_);
        return *this;
    }
    ~counted_block() {
        if (value_.owner) value_.owner->release(value_.owner);
    }
    [[nodiscard]] const buffer& get() const noexcept { return value_; }
    // Another reference to the same bytes.
    [[nodiscard]] counted_block share() const noexcept {
        counted_block other;
        other.value_ = value_;
        if (value_.owner) value_.owner->retain(value_.owner);
        return other;
    }
    // To be written before the first other holder.
    [[nodiscard]] std::uint8_t* bytes() const noexcept { return const_cast<std::uint8_t*>(value_.data); }

private:
    buffer value_;
};

// One text entry to set. A value whose data is null: the key is removed.
struct text_edit {
    std::string_view key;
    std::string_view value = {};
};

[[nodiscard]] bool has_key(const buffer& block, std::string_view key) noexcept;
// What `key` says, where it is a text entry; the last one counts.
[[nodiscard]] std::string_view text_of(const buffer& block, std::string_view key) noexcept;
// The same for all of its text entries, in their order. They point into the block.
[[nodiscard]] std::vector<std::string_view> all_texts_of(const buffer& block, std::string_view key);
// An entry as it stands in the block; type -1: there is none of that key.
struct metadata_entry {
    int type = -1;
    std::string_view value;
};
// The last one counts.
[[nodiscard]] metadata_entry last_entry(const buffer& block, std::string_view key) noexcept;
// Of all entries in their order, but those whose keys begin with one of `left_out`. For this process only.
[[nodiscard]] std::uint64_t hash_without(const buffer& block, std::span<const std::string_view> left_out) noexcept;
// All entries of these keys go, then the new ones stand at the end in the order given; all else is the same bytes in the same
// order, also what cannot be read. A block that would pass the bounds of the ABI stays as it is: the answer is empty.
[[nodiscard]] counted_block edited(const buffer& block, std::span<const text_edit> edits);
// A copy in which each entry has the key that `key_for` returns for its present one. An empty key removes the entry. The result is empty
// if the block would exceed the bounds of the ABI.
[[nodiscard]] counted_block rekeyed(const buffer& block, const std::function<std::string_view(std::string_view)>& key_for);

}  // namespace mqb::core
