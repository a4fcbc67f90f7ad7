// The types that decoded JSON does not show: a JSON object from the JSON pointer of a value to the name of its type.
//
// An index identifies an item only while its array is unchanged. So the key `#POINTER` holds a digest of each outermost array that has hints.
#pragma once

#include <mqb/sdk/json.hpp>

#include <map>

namespace mqb::schema_registry {

inline constexpr std::size_t max_hint_bytes = 4 << 20;
// Takes the place of hints that exceed the limit. Decoding succeeds, but the result cannot be encoded.
inline constexpr std::string_view hints_overflow = "overflow";

// The position of a value during a traversal. It borrows the names.
class json_path {
public:
    // Extends the path while it lives.
    class step {
    public:
        step(json_path& path, std::string_view name) noexcept : path_(path), parent_(path.last_), name_(name) { path.last_ = this; }
        step(json_path& path, std::size_t index) noexcept : path_(path), parent_(path.last_), index_(index) { path.last_ = this; }
        step(const step&) = delete;
        step& operator=(const step&) = delete;
        ~step() { path_.last_ = parent_; }

    private:
        friend json_path;
        void append_to(std::string& pointer) const;

        json_path& path_;
        const step* parent_;
        std::string_view name_;
        std::optional<std::size_t> index_;
    };

    [[nodiscard]] std::string pointer() const;

private:
    const step* last_ = nullptr;
};

class hint_writer {
public:
    void add_type(const json_path& path, std::string_view name);
    void add_array(const json_path& path, std::string_view json);
    [[nodiscard]] std::size_t size() const noexcept { return text_.size(); }
    // Empty if nothing was added.
    [[nodiscard]] std::string text() const;

private:
    void add(std::string_view key, std::string_view value);

    std::string text_;
    bool has_overflowed_ = false;
};

class type_hints {
public:
    // Throws invalid.
    explicit type_hints(std::string_view text);

    [[nodiscard]] bool empty() const noexcept { return entries_.empty(); }
    // Empty if there is no hint.
    [[nodiscard]] std::string_view type_at(const std::string& pointer) const;
    [[nodiscard]] bool has_changed(const std::string& pointer, const sdk::json_value& array);

private:
    std::map<const sdk::json_value*, std::string> digests_;  // a union may try one array many times
    std::map<std::string, std::string> entries_;
};

}  // namespace mqb::schema_registry
