// The objects that the `url` of an input names: those below a prefix, those that match a pattern, or one.
#pragma once

#include "bucket.hpp"
#include "files/pattern.hpp"

namespace mqb::object_store {

// A URL does not show which it is, because a prefix needs no final slash and may contain any character. So each listing tries the
// prefix and then the pattern, until the prefix has an object, which is final. One object is a pattern without wildcards.
//
// Threads: one. Errors: as for bucket.
class selection {
public:
    struct page : listing {
        std::size_t scanned = 0;  // including the objects that are not selected
    };

    // `settings` and `state` must outlive it.
    selection(sdk::host_ref host, const config& settings, aws::endpoint_state& state);

    // As bucket::list.
    page list(const std::string& after, const std::string& continuation);
    // The keys of the last page are relative to this.
    bucket& store() const noexcept { return uses_pattern_ ? *parent_ : *prefix_; }
    // Whether a local `url` names neither a file, a directory nor a pattern in a directory.
    bool is_missing() const;
    // Whether `url` has been found to name an object without content, which is not selected.
    bool has_empty_object() const noexcept { return has_empty_object_; }

private:
    bool has_wildcards() const noexcept { return files::first_wildcard(name_) != std::string::npos; }
    void choose();
    void report_ambiguity() const;
    bool prefix_exists();
    listing list_candidates(const std::string& after, const std::string& continuation);
    bool selects(const object_info& object);

    sdk::host_ref host_;
    const config& config_;
    aws::endpoint_state& state_;
    const location url_;
    location parent_location_;
    std::string name_;  // the rest of the URL below the parent; empty if it can only be a prefix
    files::pattern pattern_{"", files::object_policy};
    std::unique_ptr<bucket> prefix_, parent_;
    bool uses_pattern_ = false, is_final_ = false, has_matched_ = false, has_empty_object_ = false;
};

}  // namespace mqb::object_store
