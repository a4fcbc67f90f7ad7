// Writes an XML file with one record on each line.
#pragma once

#include "format.hpp"

#include "json/tree.hpp"
#include "types/plain_values.hpp"
#include "types/schema_cache.hpp"

namespace mqb::xml {

class record_writer {
public:
    record_writer(record_format& format, sdk::byte_sink sink);

    sdk::append_result append(std::string_view payload, std::string_view notation);
    void finish() const { sink_.write(end_tags_); }

private:
    std::string_view plain_form(std::string_view payload, std::string_view notation);
    void convert(std::string_view payload);
    void report_unbound_prefix(std::string_view name, const sdk::json_value& content);

    record_format& format_;
    const sdk::byte_sink sink_;
    json::tree_reader reader_;
    types::schema_cache<types::schema> schemas_;
    std::string plain_;
    std::set<std::string_view> root_prefixes_;
    std::string end_tags_;
    std::string line_;
    bool has_reported_prefix_ = false;
};

}  // namespace mqb::xml
