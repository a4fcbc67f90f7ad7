// Follows the fields of a source that has only text, such as CSV, through a route. There a string may well stand for a number.
#pragma once

#include "core/schema/component_traits.hpp"
#include "host/config/endpoint_shape.hpp"

#include <set>

namespace mqb::config {

// What is known of the payload at one point of a route. Fields are dotted paths, and components have been resolved.
class text_fields {
public:
    text_fields() = default;
    // Behind an input, or behind a step that makes a new payload.
    explicit text_fields(const typed_config& source);

    [[nodiscard]] text_fields behind(const typed_config& step, const core::component_traits& traits) const;
    // What the expression of a transform reads.
    [[nodiscard]] text_fields behind_mapping(const typed_config& transform) const;

    // The source has only text, though steps may have converted or moved its fields since.
    [[nodiscard]] bool is_behind_text() const noexcept { return is_behind_text_; }
    // The field certainly has the source's text.
    [[nodiscard]] bool has(const std::string& field) const;
    // The source's options give the field a type.
    [[nodiscard]] bool is_declared(const std::string& field) const { return declared_.contains(field); }

private:
    void forget(const std::string& field);
    [[nodiscard]] text_fields with_only(std::set<std::string> fields) const;

    bool is_behind_text_ = false;
    std::set<std::string> declared_;
    std::set<std::string> listed_;
    bool lists_exceptions_ = false;  // the fields outside `listed_` are text, instead of those in it
};

}  // namespace mqb::config
