// json_binding: JSON as values of C++ and back: booleans, numbers, texts, std::optional, containers, maps with texts as keys, and structs and enums
// that are described with Boost.Describe (BOOST_DESCRIBE_STRUCT, BOOST_DESCRIBE_ENUM), in each other as deep as they are.
//
// An enum is the name of its value. A member that may be missing, or null, is an std::optional; members of the text that a struct does not
// have are passed over.
#pragma once

#include "core/expressions/json_text.hpp"
#include "core/handlers/json_place.hpp"

#include <boost/describe/enumerators.hpp>
#include <boost/describe/members.hpp>
#include <boost/mp11/algorithm.hpp>

#include <charconv>
#include <cmath>
#include <concepts>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace mqb::core {

namespace binding {

template <class T>
inline constexpr bool is_optional = false;
template <class T>
inline constexpr bool is_optional<std::optional<T>> = true;

template <class T>
concept described_enum = std::is_enum_v<T> && boost::describe::has_describe_enumerators<T>::value;
template <class T>
concept described_struct = std::is_class_v<T> && boost::describe::has_describe_members<T>::value;
template <class T>
concept map = requires(T t) {
    typename T::mapped_type;
    requires std::same_as<typename T::key_type, std::string>;
    t.insert_or_assign(std::string{}, typename T::mapped_type{});
};
template <class T>
concept sequence = !map<T> && !std::same_as<T, std::string> && requires(T t) {
    t.push_back(typename T::value_type{});
};

template <class T>
using members_of = boost::describe::describe_members<T, boost::describe::mod_public | boost::describe::mod_inherited>;

}  // namespace binding

// What is between JSON and C++ here.
template <class T>
concept bindable = std::is_arithmetic_v<T> || std::same_as<T, std::string> || binding::is_optional<T> || binding::map<T> ||
    binding::sequence<T> || binding::described_enum<T> || binding::described_struct<T>;

// Throws json_mistake; `to` is in part what it was then.
template <bindable T>
void read_json(const json_place& from, T& to) {
    if constexpr (std::same_as<T, bool>) {
        to = from.boolean();
    } else if constexpr (std::same_as<T, float>) {
        to = from.short_real();
    } else if constexpr (std::floating_point<T>) {
        to = from.real();
    } else if constexpr (std::unsigned_integral<T>) {
        to = static_cast<T>(from.natural(std::numeric_limits<T>::max()));
    } else if constexpr (std::integral<T>) {
        to = static_cast<T>(from.integer(std::numeric_limits<T>::min(), std::numeric_limits<T>::max()));
    } else if constexpr (std::same_as<T, std::string>) {
        to = from.text();
    } else if constexpr (binding::is_optional<T>) {
        if (from.is_null())
            to.reset();
        else
            read_json(from, to.emplace());
    } else if constexpr (binding::map<T>) {
        from.each_member([&](const std::string& key, const json_place& at) {
            typename T::mapped_type one{};
            read_json(at, one);
            to.insert_or_assign(key, std::move(one));
        });
    } else if constexpr (binding::sequence<T>) {
        from.each_element([&](const json_place& at) {
            typename T::value_type one{};
            read_json(at, one);
            to.push_back(std::move(one));
        });
    } else if constexpr (binding::described_enum<T>) {
        const std::string name = from.text();
        bool is_known = false;
        std::string known;
        boost::mp11::mp_for_each<boost::describe::describe_enumerators<T>>([&](auto d) {
            known += (known.empty() ? "" : ", ") + std::string{d.name};
            if (name != d.name) return;
            to = d.value;
            is_known = true;
        });
        if (!is_known) from.fail("is \"" + name + "\", which is not one of " + known);
    } else {
        from.must_be_object();
        boost::mp11::mp_for_each<binding::members_of<T>>([&](auto d) {
            using member = std::remove_reference_t<decltype(to.*d.pointer)>;
            if (const auto at = from.member(d.name))
                read_json(*at, to.*d.pointer);
            else if constexpr (binding::is_optional<member>)
                (to.*d.pointer).reset();
            else
                from.fail_without(d.name);
        });
    }
}

// A number that JSON cannot say is null.
template <bindable T>
void write_json(std::string& to, const T& from) {
    if constexpr (std::same_as<T, bool>) {
        to += from ? "true" : "false";
    } else if constexpr (std::is_arithmetic_v<T>) {
        if constexpr (std::floating_point<T>)
            if (!std::isfinite(from)) return void(to += "null");
        char text[64];
        to.append(text, std::to_chars(text, text + sizeof text, from).ptr);
    } else if constexpr (std::same_as<T, std::string>) {
        expressions::append_json(to, from);
    } else if constexpr (binding::is_optional<T>) {
        if (from)
            write_json(to, *from);
        else
            to += "null";
    } else if constexpr (binding::described_enum<T>) {
        const char* name = nullptr;
        boost::mp11::mp_for_each<boost::describe::describe_enumerators<T>>([&](auto d) {
            if (from == d.value) name = d.name;
        });
        if (!name) throw json_mistake{"an enum has a value without a name"};
        expressions::append_json(to, name);
    } else if constexpr (binding::sequence<T>) {
        char before = '[';
        for (const typename T::value_type& one : from) {
            to += std::exchange(before, ',');
            write_json(to, one);
        }
        to += before == '[' ? "[]" : "]";
    } else if constexpr (binding::map<T>) {
        char before = '{';
        for (const auto& [key, one] : from) {
            to += std::exchange(before, ',');
            expressions::append_json(to, key);
            to += ':';
            write_json(to, one);
        }
        to += before == '{' ? "{}" : "}";
    } else {
        char before = '{';
        boost::mp11::mp_for_each<binding::members_of<T>>([&](auto d) {
            to += std::exchange(before, ',');
            expressions::append_json(to, d.name);
            to += ':';
            write_json(to, from.*d.pointer);
        });
        to += before == '{' ? "{}" : "}";
    }
}

// The whole of a text. Throws json_mistake.
template <bindable T>
[[nodiscard]] T from_json(std::string_view text) {
    expressions::json_document document;
    if (!document.read(text).empty()) throw json_mistake{"the payload is not valid JSON: " + document.fault()};
    T out{};
    read_json(json_place{document}, out);
    return out;
}

template <bindable T>
[[nodiscard]] std::string to_json(const T& from) {
    std::string out;
    write_json(out, from);
    return out;
}

}  // namespace mqb::core
