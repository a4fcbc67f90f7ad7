#include "json/document.hpp"

#include "json/text.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::json {

namespace {

constexpr std::size_t max_kept_bytes = 1 << 20;

struct value_counter : base::json_listener {
    std::size_t levels = 0, depth = 0, count = 0;

    void on_scalar(std::string_view) noexcept { count += depth <= levels ? 1 : 0; }
    void on_open(const char*) noexcept { count += depth++ <= levels ? 1 : 0; }
    void on_close(const char*) noexcept { --depth; }
};

sdk::json_kind kind_of(char first) noexcept {
    switch (first) {
        case '"': return sdk::json_kind::text;
        case '{': return sdk::json_kind::object;
        case '[': return sdk::json_kind::array;
        case 'n': return sdk::json_kind::null;
        case 't':
        case 'f': return sdk::json_kind::boolean;
        default: return sdk::json_kind::number;
    }
}

}  // namespace

void rethrow_lack_of_memory(std::size_t text_size) {
    if (text_size <= max_kept_bytes) throw std::bad_alloc();
    throw sdk::rejected("there is not enough memory for ", text_size, " bytes of JSON; split the message, or raise the memory limit");
}

// `open_` is the entry of the innermost open container that is indexed. Until a container closes, its `next` holds its parent.
class document::indexer {
public:
    explicit indexer(document& target) noexcept : entries_(target.entries_), text_(target.text_.data()), options_(target.options_) {}

    void on_key(std::string_view token) noexcept {
        name_begin_ = offset_of(token.data()) + 1;
        name_size_ = static_cast<std::uint32_t>(token.size() - 2);
    }

    [[gnu::always_inline]] void on_scalar(std::string_view token) { add(token, count_ + 1); }

    void on_open(const char* bracket) {
        add({bracket, 1}, open_);
        if (depth_++ <= options_.levels) open_ = count_ - 1;
    }

    void on_close(const char* bracket) noexcept {
        if (--depth_ > options_.levels) return;
        entry& container = entries_[open_];
        container.size = offset_of(bracket) + 1 - container.begin;
        open_ = std::exchange(container.next, count_);
    }

private:
    std::uint32_t offset_of(const char* position) const noexcept { return static_cast<std::uint32_t>(position - text_); }

    [[gnu::always_inline]] void add(std::string_view token, std::uint32_t next) {
        const std::uint32_t name_size = std::exchange(name_size_, 0);
        if (depth_ > options_.levels) return;
        if (count_++ == options_.max_values) refuse_value(token);
        const entry added{name_begin_, name_size, offset_of(token.data()), static_cast<std::uint32_t>(token.size()), next};
        entries_.push_back(added);
    }

    [[noreturn]] void refuse_value(std::string_view token) const {
        throw sdk::rejected("the JSON has more than ", options_.max_values, " values at byte ", offset_of(token.data()));
    }

    std::vector<entry>& entries_;
    const char* const text_;
    const options options_;
    std::uint32_t name_begin_ = 0, name_size_ = 0, open_ = 0, depth_ = 0, count_ = 0;
};

node document::try_read(std::string_view text) try {
    clear();
    if (text.size() >= UINT32_MAX) throw sdk::rejected("the JSON is larger than 4 GiB");
    text_ = text;
    build_index();
    if (!scanned_) return {};
    if (scanned_.has_escapes && strings_size_ < text.size()) {
        strings_ = std::make_unique_for_overwrite<char[]>(text.size());
        strings_size_ = text.size();
    }
    return node_at(0);
} catch (const std::bad_alloc&) {
    clear();
    rethrow_lack_of_memory(text.size());
}

node document::read(std::string_view text, std::string_view subject) {
    const node root = try_read(text);
    if (!root.exists()) throw sdk::rejected(subject, " is not valid JSON: ", fault());
    return root;
}

// The values of a large text are counted first, because a growing vector needs up to three times its content.
void document::build_index() {
    if (text_.size() > 2 * max_kept_bytes) {
        value_counter counter;
        counter.levels = options_.levels;
        scanned_ = base::scan_json(text_, options_.rules, counter);
        if (!scanned_) return;
        entries_.reserve(std::min<std::size_t>(counter.count, options_.max_values));
    }
    indexer listener(*this);
    scanned_ = base::scan_json(text_, options_.rules, listener);
}

void document::clear() noexcept {
    entries_.clear();
    if (entries_.capacity() * sizeof(entry) > max_kept_bytes) entries_ = std::vector<entry>();
    if (strings_size_ <= max_kept_bytes) return;
    strings_.reset();
    strings_size_ = 0;
}

std::string_view document::unescaped(std::string_view inside) const {
    if (inside.find('\\') == std::string_view::npos) return inside;
    const auto offset = static_cast<std::size_t>(inside.data() - text_.data());
    if (scanned_.has_unpaired_surrogate) {
        const base::scanned_json alone = base::scan_json(text_.substr(offset - 1, inside.size() + 2));
        if (!alone) throw sdk::rejected("the JSON cannot be decoded: ", base::json_fault(alone.problem, offset - 1 + alone.offset));
    }
    char* const start = strings_.get() + offset;
    return {start, put_unescaped(start, inside)};
}

inline std::string_view document::name_of(std::uint32_t index) const {
    const std::string_view inside(text_.data() + entries_[index].name_begin, entries_[index].name_size);
    return scanned_.has_escapes ? unescaped(inside) : inside;
}

node document::node_at(std::uint32_t index) const {
    const std::string_view raw = raw_of(index);
    if (raw.front() != '"') return {name_of(index), raw, raw, kind_of(raw.front()), index, this};
    const std::string_view inside(raw.data() + 1, raw.size() - 2);
    return {name_of(index), raw, scanned_.has_escapes ? unescaped(inside) : inside, sdk::json_kind::text, index, this};
}

node node::first_child() const { return begin() == end() ? node() : *begin(); }

std::size_t node::size() const noexcept {
    std::size_t count = 0;
    for (iterator child = begin(); child != end(); ++child) ++count;
    return count;
}

node node::operator[](std::string_view key) const {
    if (is_array()) {
        iterator child = begin();
        for (auto left = base::parse_integer<std::size_t>(key).value_or(SIZE_MAX); left > 0 && child != end(); --left) ++child;
        return child == end() ? node() : *child;
    }
    if (!is_object()) return {};
    std::uint32_t found = 0;
    for (std::uint32_t child = index + 1; child != owner->entries_[index].next; child = owner->entries_[child].next) {
        if (owner->name_of(child) != key) continue;
        found = child;
        if (owner->options_.prefers_first_key) break;
    }
    return found == 0 ? node() : owner->node_at(found);
}

nodes children_of(const node& parent) try {
    nodes children;
    children.reserve(parent.size());
    for (const node& child : parent) children.push_back(child);
    return children;
} catch (const std::bad_alloc&) { rethrow_lack_of_memory(parent.raw.size()); }

node member(const nodes& members, std::string_view name) noexcept {
    const auto found = std::ranges::find(members, name, &node::name);
    return found == members.end() ? node() : *found;
}

machine_number machine_number_of(const node& value) {
    if (const auto integer = base::parse_integer<std::int64_t>(value.raw)) return *integer;
    if (const auto integer = base::parse_integer<std::uint64_t>(value.raw)) return *integer;
    const std::optional<base::scanned_number> written = base::scan_number(value.raw);
    if (!written || written->is_integer_literal()) return {};
    double nearest = 0;
    if (std::from_chars(value.raw.data(), value.raw.data() + value.raw.size(), nearest).ec == std::errc()) return nearest;
    if (written->digits().whole_digits() > 0) return {};
    return written->is_negative ? -0.0 : 0.0;
}

document& document_pool::unused() {
    if (used_ == documents_.size()) documents_.emplace_back(options{.rules = base::json_rules::forwarding, .prefers_first_key = true});
    return documents_[used_++];
}

void document_pool::clear() noexcept {
    constexpr std::size_t max_kept_documents = 16;
    for (; used_ > 0; --used_) documents_[used_ - 1].clear();
    while (documents_.size() > max_kept_documents) documents_.pop_back();
}

}  // namespace mqb::json
