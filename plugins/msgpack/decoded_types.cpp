#include "decoded_types.hpp"

#include "types/notation.hpp"

#include <mqb/sdk/status.hpp>

#include <msgpack.hpp>

#include <cmath>
#include <deque>
#include <map>
#include <optional>
#include <vector>

namespace mqb::message_pack {

namespace {

using types::type_kind;

constexpr std::size_t max_places = 100'000;
constexpr std::size_t max_notation_bytes = 1 << 20;

[[noreturn]] void refuse_types(std::string_view why) {
    throw sdk::rejected("the payload's types cannot be passed on, because ", why,
                        "; set `source_types: false` to let binary data, timestamps and keys become strings");
}

// The kinds of all values that one type has to describe, such as the elements of an array.
struct seen_kinds {
    std::optional<type_kind> first;
    bool is_mixed = false;
    bool needs_type = false;  // one of the values is a string in JSON, but not in MessagePack
    bool exceeds_int64 = false;

    void add(type_kind kind, bool becomes_string) {
        is_mixed |= first.value_or(kind) != kind;
        first = first.value_or(kind);
        needs_type |= becomes_string;
    }

    types::value_type type() const {
        switch (first.value()) {
            case type_kind::signed_integer: return {exceeds_int64 ? type_kind::unsigned_integer : type_kind::signed_integer, 64};
            case type_kind::floating: return {type_kind::floating, 64};
            case type_kind::timestamp: return {type_kind::timestamp, 0, 9};
            default: return {first.value()};
        }
    }
};

struct place {
    seen_kinds values;
    seen_kinds keys;
    std::map<std::string_view, place*> members;  // of maps, by their string keys
    place* elements = nullptr;                   // of arrays, and the values of other keys
};

// Merges all values of a payload into a tree of places.
class place_visitor : public msgpack::null_visitor {
public:
    const place& root() const { return places_.front(); }

    bool visit_nil() { return is_key_ ? add(type_kind::null) : true; }
    bool visit_boolean(bool /*value*/) { return add(type_kind::boolean); }
    bool visit_negative_integer(std::int64_t /*value*/) { return add(type_kind::signed_integer); }
    bool visit_positive_integer(std::uint64_t value) {
        if (is_key_ && value > INT64_MAX) parents_.back()->keys.exceeds_int64 = true;
        return add(type_kind::signed_integer);
    }
    bool visit_float32(float value) { return visit_float64(static_cast<double>(value)); }
    bool visit_float64(double value) { return add(type_kind::floating, !std::isfinite(value)); }
    bool visit_bin(const char* /*data*/, std::uint32_t /*size*/) { return add(type_kind::binary, true); }
    bool visit_ext(const char* /*data*/, std::uint32_t /*size*/) { return add(type_kind::timestamp, true); }
    bool visit_str(const char* data, std::uint32_t size) {
        if (!is_key_) return add(type_kind::string);
        parents_.back()->keys.add(type_kind::string, false);
        return enter(parents_.back()->members[{data, size}]);
    }

    bool start_array(std::uint32_t /*size*/) { return open(type_kind::list); }
    bool start_array_item() { return enter(parents_.back()->elements); }
    bool end_array() { return close(); }
    bool start_map(std::uint32_t /*size*/) { return open(type_kind::map); }
    bool start_map_key() { return is_key_ = true; }
    bool end_map_key() {
        is_key_ = false;
        return true;
    }
    bool end_map() { return close(); }

private:
    bool add(type_kind kind, bool becomes_string = false) {
        if (is_key_) {
            parents_.back()->keys.add(kind, true);
            return enter(parents_.back()->elements);
        }
        current_->values.add(kind, becomes_string);
        return true;
    }

    bool enter(place*& child) {
        if (child == nullptr && places_.size() == max_places) refuse_types(sdk::join("it has more than ", max_places, " fields"));
        if (child == nullptr) child = &places_.emplace_back();
        current_ = child;
        return true;
    }

    bool open(type_kind kind) {
        parents_.push_back(current_);
        return add(kind);
    }

    bool close() {
        parents_.pop_back();
        return true;
    }

    std::deque<place> places_ = std::deque<place>(1);
    std::vector<place*> parents_;
    place* current_ = &places_.front();
    bool is_key_ = false;
};

// Nothing if all values at the place and below it keep their types in JSON.
std::optional<types::field> field_of(const place& at, std::string_view name, int depth) {
    std::vector<types::field> members;
    for (const auto& [key, member] : at.members) {
        std::optional<types::field> field = field_of(*member, key, depth + 1);
        if (!field) continue;
        field->name = key;
        members.push_back(std::move(*field));
    }
    std::optional<types::field> element;
    if (at.elements != nullptr) element = field_of(*at.elements, name, depth + 1);
    if (!at.values.needs_type && !at.keys.needs_type && members.empty() && !element) return std::nullopt;

    const std::string subject = name.empty() ? std::string("its outermost array or map") : sdk::join("the field \"", name, "\"");
    if (at.values.is_mixed) refuse_types(sdk::join(subject, " has values of different types"));
    if (at.keys.is_mixed) refuse_types(sdk::join(subject, " has keys of different types"));
    if (depth >= types::max_depth) refuse_types(sdk::join(subject, " is nested ", types::max_depth, " or more levels deep"));
    if (at.values.first == type_kind::list) return types::list_of(std::move(element).value());
    if (at.keys.needs_type) return types::map_of(std::move(element).value_or(types::field{}), at.keys.type());
    if (at.values.first == type_kind::map) return types::object_of(std::move(members));
    return types::field{.type = at.values.type()};
}

}  // namespace

std::string decoded_types(std::string_view payload) {
    place_visitor visitor;
    msgpack::parse(payload.data(), payload.size(), visitor);
    const std::optional<types::field> root = field_of(visitor.root(), {}, 0);
    std::string notation = root ? types::notation_of(*root) : std::string();
    if (notation.size() > max_notation_bytes) refuse_types("their notation is longer than 1 MiB");
    return notation;
}

}  // namespace mqb::message_pack
