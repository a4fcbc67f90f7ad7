// Finds the fields in which the server drops fractions: it accepts 1.9 for an integer field, and indexes 1.
#pragma once

#include <mqb/sdk/host.hpp>

#include <map>
#include <set>

namespace mqb::elasticsearch {

// Each field that has had a fraction is looked up once, after a write has created its mapping. Threads: one.
class mapping_check {
public:
    explicit mapping_check(sdk::host_ref host) : host_(host) {}

    void note_fraction(std::string_view index, std::string_view path);

    struct query {
        std::string index, paths;  // the latter with commas
    };
    bool has_query() const noexcept { return !unchecked_.empty(); }
    query take_query();
    void report(std::string_view index, std::string_view response) const;

private:
    sdk::host_ref host_;
    std::map<std::string, std::set<std::string, std::less<>>, std::less<>> noted_;
    std::vector<query> unchecked_;
    std::size_t count_ = 0;
};

}  // namespace mqb::elasticsearch
