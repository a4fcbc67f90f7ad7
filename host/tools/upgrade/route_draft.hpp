// A route file or test file that is being edited, with its elements by the paths that the loader gives them.
#pragma once

#include "host/tools/upgrade/element.hpp"
#include "host/tools/upgrade/source_file.hpp"

#include <map>

namespace mqb::host::upgrade {

class route_draft {
public:
    // Throws refusal.
    explicit route_draft(const source_file& source);
    route_draft(const route_draft&) = delete;
    route_draft& operator=(const route_draft&) = delete;
    ~route_draft() = default;

    [[nodiscard]] element& root() noexcept { return document_.root; }
    // The root, or the content of its `config` wrapper.
    [[nodiscard]] element& top() noexcept { return *top_; }
    // A lone route is the root.
    [[nodiscard]] const std::vector<element*>& routes() const noexcept { return routes_; }
    [[nodiscard]] bool is_json() const noexcept { return document_.is_json; }

    // Both ignore edits. `at` returns null for a path that the file does not have.
    [[nodiscard]] element* at(const std::string& path) const;
    [[nodiscard]] element& parent_of(const element& child) const { return *parents_.at(&child); }
    // "routes.yaml:12: orders.input.file"
    [[nodiscard]] std::string place_of(const element& value) const;

    // Ends the editing.
    [[nodiscard]] std::string print();

private:
    void index(element& value);

    std::string name_;
    document document_;
    element* top_ = nullptr;
    std::vector<element*> routes_;
    std::map<std::string, element*> by_path_;
    std::map<const element*, element*> parents_;
};

// The entries of `steps` or `middlewares`, which may also be a map with numbers as keys.
[[nodiscard]] std::vector<element*> entries_in_order(element& list);

// Whether the loader substitutes a variable or a file in this text.
[[nodiscard]] bool mentions_variable(std::string_view text);

}  // namespace mqb::host::upgrade
