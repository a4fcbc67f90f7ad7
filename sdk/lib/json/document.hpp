// Validates a JSON text as a whole and indexes its values. Numbers keep their digits, and only strings with escapes are copied.
#pragma once

#include <mqb/base/json_scanner.hpp>
#include <mqb/sdk/json.hpp>

#include <deque>
#include <memory>
#include <variant>

namespace mqb::json {

class document;

// A value of a document, valid while the text is and until the next read. An absent value is a null with an empty `raw`.
// Iterating it gives the members of an object or the elements of an array, and nothing for other values.
// Under json_rules::forwarding, reaching a string or a key with an unpaired surrogate throws sdk::rejected.
struct node {
    std::string_view name = {};  // of an object's member
    std::string_view raw = {};   // as written
    std::string_view text = {};  // a string's content; otherwise `raw`
    sdk::json_kind kind = sdk::json_kind::null;
    std::uint32_t index = 0;
    const document* owner = nullptr;

    bool exists() const noexcept { return !raw.empty(); }
    bool is_null() const noexcept { return kind == sdk::json_kind::null; }
    bool is_number() const noexcept { return kind == sdk::json_kind::number; }
    bool is_string() const noexcept { return kind == sdk::json_kind::text; }
    bool is_array() const noexcept { return kind == sdk::json_kind::array; }
    bool is_object() const noexcept { return kind == sdk::json_kind::object; }
    std::string_view string() const noexcept { return is_string() ? text : std::string_view(); }

    class iterator;
    iterator begin() const noexcept;
    iterator end() const noexcept;
    node first_child() const;
    // These two take time in proportion to the number of children. The key of an element is its index.
    std::size_t size() const noexcept;
    node operator[](std::string_view key) const;
};

using nodes = std::vector<node>;
// Throws sdk::rejected if the list does not fit into memory.
nodes children_of(const node& parent);
// The first one with this name.
node member(const nodes& members, std::string_view name) noexcept;

// An integer literal gives the first integer type that holds it, and another number the nearest double. Anything else gives nothing.
using machine_number = std::variant<std::monostate, std::int64_t, std::uint64_t, double>;
machine_number machine_number_of(const node& value);

// For a handler of std::bad_alloc. A text above 1 MiB is the likely cause, so it fails alone with sdk::rejected. A smaller one is not.
[[noreturn]] void rethrow_lack_of_memory(std::size_t text_size);

// For readers that build something larger for each value.
inline constexpr std::uint32_t max_converted_values = 1'000'000;

struct options {
    base::json_rules rules = base::json_rules::standard;
    std::uint32_t max_values = UINT32_MAX;
    std::uint32_t levels = UINT32_MAX;  // to index below the root; deeper values are validated, but are not children
    bool prefers_first_key = false;     // otherwise operator[] finds the last of repeated keys
};

// It takes 20 bytes for each value, and reuses its memory. Threads: one at a time.
class document {
public:
    document() = default;
    explicit document(options chosen) noexcept : options_(chosen) {}
    document(const document&) = delete;
    document& operator=(const document&) = delete;

    // The root, or an absent node if the text is not JSON. Throws sdk::rejected if it has too many values for the limit or for the memory.
    node try_read(std::string_view text);
    // Also throws sdk::rejected, which names the subject and the position, if the text is not JSON.
    node read(std::string_view text, std::string_view subject = "the payload");
    // Why the last text is not JSON.
    std::string fault() const { return scanned_.fault(); }
    // Whether that is because more text follows its value.
    bool has_more_text() const noexcept { return scanned_.problem == base::json_problem::more_text; }
    // Forgets the text, and frees what a large one needed.
    void clear() noexcept;

private:
    friend struct node;
    class indexer;

    // Entries are in the order of the text, so the first child of one follows it directly. All but `next` count bytes of the text.
    struct entry {
        std::uint32_t name_begin, name_size, begin, size;
        std::uint32_t next;  // the first entry that is not inside this one
    };

    void build_index();
    std::string_view raw_of(std::uint32_t index) const noexcept { return {text_.data() + entries_[index].begin, entries_[index].size}; }
    std::string_view name_of(std::uint32_t index) const;
    std::string_view unescaped(std::string_view inside) const;
    node node_at(std::uint32_t index) const;

    options options_;
    std::string_view text_;
    base::scanned_json scanned_;
    std::vector<entry> entries_;
    std::unique_ptr<char[]> strings_;  // an unescaped string has the same offset here as in the text
    std::size_t strings_size_ = 0;
};

class node::iterator {
public:
    iterator(const document* source, std::uint32_t position) noexcept : owner_(source), index_(position) {}

    node operator*() const { return owner_->node_at(index_); }
    // Unescapes nothing.
    std::string_view raw() const noexcept { return owner_->raw_of(index_); }
    void operator++() noexcept { index_ = owner_->entries_[index_].next; }
    bool operator==(const iterator& other) const noexcept { return index_ == other.index_; }

private:
    const document* owner_;
    std::uint32_t index_;
};

inline node::iterator node::begin() const noexcept { return {owner, index + 1}; }
inline node::iterator node::end() const noexcept { return {owner, owner != nullptr ? owner->entries_[index].next : index + 1}; }

// Several documents that stay valid until `clear`, such as an event, its key and the JSON in its strings. They have the forwarding
// rules and prefer the first key, like `member`. Threads: one at a time.
class document_pool {
public:
    node try_read(std::string_view text) { return unused().try_read(text); }
    node read(std::string_view text, std::string_view subject = "the payload") { return unused().read(text, subject); }
    std::string fault() const { return documents_[used_ - 1].fault(); }
    void clear() noexcept;

private:
    document& unused();

    std::deque<document> documents_;
    std::size_t used_ = 0;
};

}  // namespace mqb::json
