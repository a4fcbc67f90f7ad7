// element_list: a BSON document that is written front to back, for the one that each message needs: by libbson that took a third of its time.
#pragma once

#include "document.hpp"

namespace mqb::mongodb {

// bsonspec.org. Keys have no NUL, and all of it is less than 2 GiB. Threads: one at a time.
class element_list {
public:
    void clear() noexcept { size_ = sizeof(std::uint32_t); }
    bool is_empty() const noexcept { return size_ == sizeof(std::uint32_t); }

    [[gnu::always_inline]] element_list& add(std::string_view key, const value& one) {
        const std::string_view bytes = one.bytes();
        const auto head = [&] {
            return put(put(put(room(key.size() + bytes.size() + 16), static_cast<char>(one.raw().value_type)), key), '\0');
        };
        const auto size = static_cast<std::uint32_t>(bytes.size());
        if (one.is(BSON_TYPE_UTF8)) return up_to(put(put(put(head(), BSON_UINT32_TO_LE(size + 1)), bytes), '\0'));
        if (one.is(BSON_TYPE_BINARY) && one.raw().value.v_binary.subtype != BSON_SUBTYPE_BINARY_DEPRECATED)
            return up_to(put(put(put(head(), BSON_UINT32_TO_LE(size)), static_cast<char>(one.raw().value.v_binary.subtype)), bytes));
        if (one.is(BSON_TYPE_DATE_TIME)) return up_to(put(head(), BSON_UINT64_TO_LE(one.raw().value.v_datetime)));
        return one.has_members() || one.is(BSON_TYPE_NULL) ? up_to(put(head(), bytes)) : add_members(document{{key, one}});
    }
    element_list& add_members(value of) {
        const std::string_view bytes = of.bytes();
        return up_to(put(room(bytes.size()), bytes.substr(4, bytes.size() - 5)));  // between its size and its end
    }
    // Valid until the next change.
    value whole() {
        put(room(1), '\0');
        const auto size = static_cast<std::uint32_t>(size_ + 1);
        put(bytes_.data(), BSON_UINT32_TO_LE(size));
        return bson_value_t{BSON_TYPE_DOCUMENT, 0, {.v_doc = {reinterpret_cast<std::uint8_t*>(bytes_.data()), size}}};
    }

private:
    static char* put(char* at, std::string_view bytes) noexcept { return at + bytes.copy(at, bytes.size()); }
    static char* put(char* at, std::integral auto number) noexcept { return std::memcpy(at, &number, sizeof number), at + sizeof number; }
    char* room(std::size_t more) {
        if (size_ + more > bytes_.size()) bytes_.resize(size_ + more + 1024);
        return bytes_.data() + size_;
    }
    element_list& up_to(const char* end) noexcept { return size_ = static_cast<std::size_t>(end - bytes_.data()), *this; }

    std::string bytes_;
    std::size_t size_ = sizeof(std::uint32_t);
};

}  // namespace mqb::mongodb
