// The list `transforms` of a route file, ready to run.
#pragma once

#include "connect/transform.hpp"

namespace mqb::connect {

// Threads: one at a time.
class chain {
public:
    // Throws bad_config.
    explicit chain(const std::vector<json_value>& entries);

    bool uses(unsigned parts) const noexcept { return (uses_ & parts) != 0; }
    bool edits_key() const noexcept { return edits_key_; }
    bool changes_value() const noexcept { return changes_value_; }
    // Whether a field of the value can get another name or encoding.
    bool redefines_fields() const noexcept { return redefines_fields_; }
    // Returns false if a transform dropped the record. Throws rejected.
    bool apply(record& item) const;

private:
    struct stage {
        std::string name;
        step transform, when, unless;
    };
    std::vector<stage> stages_;
    unsigned uses_ = 0;
    bool edits_key_ = false;  // a transform has the suffix $Key
    bool changes_value_ = false;
    bool redefines_fields_ = false;
};

}  // namespace mqb::connect
