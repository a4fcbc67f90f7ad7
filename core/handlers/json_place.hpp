// json_place: a value in a JSON text, to be read as a type of C++; says where what is not of that type stands.
#pragma once

#include "core/expressions/json_document.hpp"

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace mqb::core {

// What a text of JSON is not. what(): `"/items/2/price" is missing`, with a JSON pointer.
class json_mistake : public std::runtime_error {
    using std::runtime_error::runtime_error;
};

// The document outlives it. One thread. What asks for a type throws json_mistake where the value is another, or does not fit.
class json_place {
public:
    explicit json_place(const expressions::json_document& of) : of_(of) {}

    // Throws json_mistake: the place and this text.
    [[noreturn]] void fail(const std::string& text) const;
    [[nodiscard]] bool is_null() const noexcept { return of_.at(at_).is_null(); }
    [[nodiscard]] bool boolean() const;
    [[nodiscard]] double real() const;
    [[nodiscard]] float short_real() const;
    // Between these, and written without a fraction or an exponent.
    [[nodiscard]] std::int64_t integer(std::int64_t least, std::int64_t most) const;
    [[nodiscard]] std::uint64_t natural(std::uint64_t most) const;
    [[nodiscard]] std::string text() const;
    void must_be_object() const;
    // Of several of one key the last one; none: it is missing. fail says so as of the member.
    [[nodiscard]] std::optional<json_place> member(std::string_view key) const;
    [[noreturn]] void fail_without(std::string_view key) const;

    // Calls `visit` with each element.
    template <class Visit>
    void each_element(Visit visit) const {
        if (!of_.is_list(at_)) fail_as("an array");
        std::size_t number = 0;
        of_.each_element(at_, [&](std::uint32_t place) { visit(json_place{of_, place, pointer_ + '/' + std::to_string(number++)}); });
    }
    // Calls `visit` with key and value of each member.
    template <class Visit>
    void each_member(Visit visit) const {
        if (!of_.is_object(at_)) fail_as("an object");
        of_.each_member(at_, [&](std::uint32_t key, std::uint32_t place) {
            const std::string name = json_place{of_, key, pointer_}.text();
            visit(name, json_place{of_, place, below(name)});
        });
    }

private:
    json_place(const expressions::json_document& of, std::uint32_t at, std::string pointer)
        : of_(of), at_(at), pointer_(std::move(pointer)) {}
    [[noreturn]] void fail_as(std::string_view wanted) const;
    [[nodiscard]] std::string below(std::string_view key) const;
    [[nodiscard]] std::string_view number(std::string_view wanted) const;
    template <class Real>
    [[nodiscard]] Real real_as() const;

    const expressions::json_document& of_;
    std::uint32_t at_ = 0;
    std::string pointer_;
};

}  // namespace mqb::core
