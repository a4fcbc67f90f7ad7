#include "store/store.hpp"

#include <list>
#include <map>
#include <unordered_map>

namespace mqb::memory {

// Threads: [any].
class key_table {
public:
    explicit key_table(const store_config& with) : config_(with) {}

    static key_table& named(const store_config& with) {
        static std::mutex mutex;
        static auto& all = *new std::map<std::string, key_table>;  // never destroyed: an exit need not free a million keys
        std::lock_guard lock(mutex);
        key_table& found = all.try_emplace(with.table, with).first->second;
        if (found.config_.max_keys != with.max_keys || found.config_.max_bytes != with.max_bytes || found.config_.evicts() != with.evicts())
            throw sdk::bad_config("the table \"", with.table, "\" is configured twice with different limits");
        return found;
    }

    // How many keys had to go before their time.
    std::int64_t apply(const sdk::apply_call& call, std::uint64_t now) {
        std::lock_guard lock(mutex_);
        now_ = now;
        for (row_list* list : {&rows_, &leases_})
            while (!list->empty() && list->front().expires <= now) erase(list->begin());
        if (!config_.evicts()) require_room(call);
        for (const sdk::store_entry entry : call) entry.verb() == MQB_SCAN ? scan(entry) : apply(entry);
        std::int64_t forgotten = 0;
        for (; config_.evicts() && (rows_.size() > config_.max_keys || bytes_ > config_.max_bytes); ++forgotten) erase(rows_.begin());
        return forgotten;
    }

private:
    struct row {
        std::string key, value;
        std::uint64_t version, expires;
        bool is_lease;
        // With its places in list and index; allocators round up.
        std::uint64_t bytes() const noexcept { return sizeof(row) + 88 + (key.capacity() + value.capacity()) * 5 / 4; }
    };
    using row_list = std::list<row>;
    using row_index = std::unordered_map<std::string_view, row_list::iterator>;

    // Before any entry is applied, so the table can exceed its bounds by one call. A lease counts, because it becomes a key.
    void require_room(const sdk::apply_call& call) {
        if (has_room()) return;
        bool needs_room = false;
        for (const sdk::store_entry entry : call) {
            if (entry.verb() != MQB_PUT) continue;
            const auto at = index_.find(entry.key());
            const bool grows = at != index_.end() && !at->second->is_lease && entry.value().size > at->second->value.capacity();
            needs_room = needs_room || at == index_.end() || (grows && bytes_ >= config_.max_bytes);
        }
        if (!needs_room) return;
        erase_all_expired();
        if (!has_room())
            throw sdk::bad_config(
                "the table \"", config_.table,
                "\" is full; raise max_keys or max_bytes, use a store on disk, or set on_full: evict to lose the oldest keys");
    }

    [[nodiscard]] bool has_room() const noexcept { return index_.size() < config_.max_keys && bytes_ < config_.max_bytes; }

    // Also the rows behind one that expires later.
    void erase_all_expired() {
        for (auto next = rows_.begin(); next != rows_.end();)
            if (const auto one = next++; one->expires <= now_) erase(one);
    }

    void apply(const sdk::store_entry& entry) {
        const auto at = index_.find(entry.key());
        const std::uint64_t version = at != index_.end() && at->second->expires > now_ ? at->second->version : 0;
        const std::uint64_t expires =
            entry.expiry_ns() == 0 || entry.expiry_ns() > UINT64_MAX - now_ ? UINT64_MAX : now_ + entry.expiry_ns();
        if (entry.verb() == MQB_GET) return version == 0 ? entry.absent() : (tell(entry, *at->second), entry.ok(version));
        if (!entry.is_admitted(version)) return;
        if (entry.verb() == MQB_RENEW) return at->second->expires = expires, entry.ok(version);
        if (entry.verb() == MQB_DELETE) return erase(at->second), entry.ok();
        if (entry.verb() != MQB_PUT) return;
        if (at != index_.end()) erase(at->second);
        row& made = add(entry.key(), entry.is_lease() ? leases_ : rows_);
        made.value = sdk::view(entry.value());
        made.version = ++version_, made.expires = expires, made.is_lease = entry.is_lease();
        if (!made.is_lease) bytes_ += made.bytes();
        entry.ok(version_);
    }

    void scan(const sdk::store_entry& entry) const {
        std::map<std::string_view, const row*> first;
        for (const auto& [key, one] : index_) {
            if (key.starts_with(entry.key()) && key > sdk::view(entry.value()) && one->expires > now_) first.emplace(key, &*one);
            if (first.size() > entry.limit()) first.erase(std::prev(first.end()));
        }
        for (const auto& one : first) tell(entry, *one.second);
        entry.ok();
    }

    void tell(const sdk::store_entry& entry, const row& one) const {
        entry.found(one.key, sdk::borrowed(one.value), one.version, one.expires == UINT64_MAX ? 0 : one.expires - now_);
    }

    row& add(std::string_view key, row_list& to) {
        if (spare_.empty()) {
            to.emplace_back().key = key;
            index_.emplace(to.back().key, std::prev(to.end()));
            return to.back();
        }
        row_index::node_type link = std::move(spare_links_.back());
        spare_links_.pop_back();
        to.splice(to.end(), spare_, link.mapped());
        spare_bytes_ -= to.back().bytes();
        link.key() = to.back().key = key;
        return *index_.insert(std::move(link)).position->second;
    }

    // Rows are used again: calls come on any thread, and what one frees goes back to the heap of another, so that a full table that
    // allocated would come to take its bound in each.
    void erase(row_list::iterator one) {
        constexpr std::uint64_t most_spare_bytes = 1 << 20;
        row_list& from = one->is_lease ? leases_ : rows_;
        if (!one->is_lease) bytes_ -= one->bytes();
        row_index::node_type link = index_.extract(one->key);
        if (spare_bytes_ + one->bytes() > most_spare_bytes) return void(from.erase(one));
        spare_bytes_ += one->bytes();
        spare_links_.push_back(std::move(link));
        spare_.splice(spare_.end(), from, one);
    }

    const store_config config_;
    std::mutex mutex_;
    row_list rows_;    // in the order in which they were written
    row_list leases_;  // outside the bounds: they are as many as messages are in flight
    row_index index_;
    row_list spare_;
    std::vector<row_index::node_type> spare_links_;
    std::uint64_t bytes_ = 0, spare_bytes_ = 0, version_ = 0, now_ = 0;
};

store::store(const sdk::context& made, const store_config& with) : sdk::store(made), table_(key_table::named(with)) {}

void store::apply(sdk::apply_call& call) {
    const std::int64_t forgotten = table_.apply(call, host().now());
    if (forgotten == 0) return;
    host().count("store.forgotten", forgotten);
    if (!std::exchange(has_warned_, true))
        host().warn("is full and evicts its oldest keys before they expire: raise max_keys or max_bytes");
}

}  // namespace mqb::memory
