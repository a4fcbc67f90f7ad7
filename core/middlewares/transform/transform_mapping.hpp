// transform_mapping: a new document made of fields of another one.
#pragma once

#include "core/expressions/code.hpp"
#include "core/expressions/json_document.hpp"
#include "core/middlewares/json_view.hpp"
#include "core/middlewares/text_pieces.hpp"
#include "core/result.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace mqb::core {

namespace shapes {
struct shape;
}

class transform_mapping {
public:
    transform_mapping(transform_mapping&&) = default;
    transform_mapping& operator=(transform_mapping&&) = default;

    // Output keys, with dots for nested objects, to a path or {path, default, required}. The failure is one of the configuration.
    [[nodiscard]] static result<transform_mapping> read(const json_view& fields);

    // The document with the mapped fields alone, its keys sorted, behind `to`; the pieces stand in what it is made of. Throws
    // transform_failure.
    void write(const expressions::json_document& from, expressions::arena& memory, text_pieces& to) const;
    // The source fields that the mapping reads.
    [[nodiscard]] std::vector<expressions::path> fields() const;
    [[nodiscard]] shapes::shape result_shape(const shapes::shape& payload) const;

private:
    transform_mapping() = default;

    using step = std::variant<std::string, std::uint64_t>;
    struct field {
        std::string path;         // as it is written
        std::vector<step> steps;  // none: the whole document
        std::string standard;     // JSON; empty: there is none
        bool is_required = false;
    };
    // While it is read: an object of the new document, or a field of it.
    struct branch {
        std::map<std::string, branch> members;
        int field = -1;
    };
    // The same, ready to be written.
    struct node {
        std::string key;        // as it stands behind another member, with comma, quotes and colon
        std::string first_key;  // the same behind the beginning of its object
        std::vector<node> members;
        const field* what = nullptr;
        std::string name;
    };
    [[nodiscard]] static result<field> read_field(const json_view& what);
    [[nodiscard]] shapes::shape result_shape(const node& target, const shapes::shape& payload,
                                             const std::vector<expressions::path>& sources) const;
    void prepare(const branch& from, node& to) const;
    bool write(const node& n, const expressions::json_document& from, expressions::arena& memory, text_pieces& to) const;
    [[nodiscard]] static std::optional<std::uint32_t> place_of(const field& f, const expressions::json_document& from);
    bool write(const field& f, const expressions::json_document& from, expressions::arena& memory, text_pieces& to) const;

    std::vector<field> fields_;  // complete before a node points into it
    node top_;
    bool has_all_defaults_ = false;
};

}  // namespace mqb::core
