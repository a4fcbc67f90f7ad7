// store_batch: the entries of one apply, and what the store has said to each.
#pragma once

#include "core/errand.hpp"
#include "core/store.hpp"

#include <string>
#include <vector>

namespace mqb::core {

// Of a state or a response. Every store takes that much.
inline constexpr std::size_t largest_stored_value = 1u << 20;

// A long key becomes its SHA-256 sum, behind a byte that no text has.
void shorten_key(std::string& key);

[[nodiscard]] inline buffer buffer_of(std::string_view text) noexcept {
    return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size(), nullptr};
}

// Keys and values are borrowed until apply has ended. Entries are numbered as they are added; each has a key of its own.
class store_batch {
public:
    void get(std::string_view key) { add(store_verb::get, key, 0); }
    store_entry& put(std::string_view key, std::string_view value);
    // Only where the key has that version; 0: where it is absent.
    store_entry& replace(std::string_view key, std::uint64_t version, std::string_view value);
    void renew(std::string_view key, std::uint64_t version, std::uint64_t ns) { add(store_verb::renew, key, version).expiry_ns = ns; }
    void remove(std::string_view key, std::uint64_t version) { add(store_verb::remove, key, version); }

    // ok: every entry has its outcome, after as many tries as that took. `to` keeps itself connected.
    errand apply(store& to, cancellation& by);
    // The same, and only the end of the connection cancels it.
    errand apply(store& to) { return apply(to, never_); }
    // After apply, for the only writer: a put that was refused in a later try is ok if the key has its value, since the first try did that.
    errand find_lost_puts(store& in);

    [[nodiscard]] bool is_ok(std::size_t i) const noexcept { return said_[i].result == static_cast<std::int32_t>(store_result::ok); }
    [[nodiscard]] std::uint64_t version(std::size_t i) const noexcept { return is_ok(i) ? said_[i].number : 0; }
    [[nodiscard]] std::string& value(std::size_t i) { return values_.resize(entries_.size()), values_[i]; }

private:
    store_entry& add(store_verb verb, std::string_view key, std::uint64_t version);

    std::vector<store_entry> entries_;
    std::vector<outcome> said_;
    std::vector<std::string> values_;
    cancellation never_;
    bool was_repeated_ = false;
};

}  // namespace mqb::core
