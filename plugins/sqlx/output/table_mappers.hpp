// The mappers of one connection, by the names of their tables.
#pragma once

#include "table_mapper.hpp"
#include "table_names.hpp"

namespace mqb::sqlx {

// Threads and errors: as for table_mapper.
class table_mappers {
public:
    using factory = std::function<std::unique_ptr<table_mapper>(const std::string& name)>;

    // `options` must outlive it.
    table_mappers(sdk::host_ref host, const config& options, factory create)
        : names_(host, options), fixed_name_(options.table.has_tokens() ? std::string_view() : std::string_view(options.table)),
          create_(std::move(create)), cache_(options.max_destinations) {}

    // Valid until the next call.
    const std::string& name_of(const outgoing& item) { return fixed_name_.empty() ? names_.of(item) : fixed_name_; }
    table_mapper& get(const std::string& name) {
        if (fixed_name_.empty()) return *cache_.get(name, [&] { return create_(name); });
        if (!fixed_) fixed_ = create_(fixed_name_);
        return *fixed_;
    }
    void forget(const std::string& name) {
        fixed_.reset();
        cache_.erase(name);
    }
    void clear() noexcept {
        fixed_.reset();
        cache_.clear();
    }

private:
    table_names names_;
    const std::string fixed_name_;  // empty for a template
    factory create_;
    broker::destination_cache<std::unique_ptr<table_mapper>> cache_;
    std::unique_ptr<table_mapper> fixed_;
};

}  // namespace mqb::sqlx
