// Applies the rules of a surface to the options of one component.
#pragma once

#include "host/config/endpoint_shape.hpp"
#include "host/config/surface/reader_position.hpp"
#include "host/config/surface/surface.hpp"

namespace mqb::config {

// What rules read besides the options.
struct rule_context {
    std::uint32_t side;
    boost::json::object route;
    boost::json::object place;
    bool only_warns_of_replicas = false;
};

// The component's names are already normalised. Rules run in their order, and each sees the defaults of those before it.
// A null that is spelled out stops the defaults of its option, and is removed at the end.
class rule_runner {
public:
    rule_runner(const typed_config& component, const schema& against, rule_context context);

    [[nodiscard]] std::vector<std::string> facts();
    void apply(findings& found, std::vector<reader_position>& positions);

    // Without the names that only rules read.
    [[nodiscard]] node_ptr options() const;
    [[nodiscard]] const std::vector<finding>& warnings() const noexcept { return warnings_; }
    // Of the first rule that could not be evaluated. An option of the wrong type is the usual cause.
    [[nodiscard]] const std::string& fault() const noexcept { return fault_; }

private:
    [[nodiscard]] bool is_in_scope(const surface_rule& rule) const;
    [[nodiscard]] bool is_open(const surface_rule& rule) const;
    [[nodiscard]] bool holds(const surface_rule& rule);
    [[nodiscard]] boost::json::value evaluate(const core::expressions::program& expression);
    [[nodiscard]] boost::json::value default_of(const surface_rule& rule);
    [[nodiscard]] std::string shown_name(const std::string& option) const;
    void set(const std::string& option, node_ptr value);
    void apply_default(const surface_rule& rule, findings& found);
    void report(const surface_rule& rule, severity level, std::string text, findings& found);
    void add_position(const surface_rule& rule, std::vector<reader_position>& positions);

    const typed_config& component_;
    const schema& against_;
    const surface& surface_;
    rule_context context_;
    node options_;
    bool has_defaults_ = false;
    std::string json_;  // of the options and the context; empty after a change
    std::vector<finding> warnings_;
    std::string fault_;
};

}  // namespace mqb::config
