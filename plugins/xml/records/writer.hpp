// Writes an XML file with one record on each line.
#pragma once

#include "format.hpp"

#include "json/tree.hpp"

namespace mqb::xml {

class record_writer {
public:
    record_writer(record_format& format, sdk::byte_sink sink);

    sdk::append_result append(std::string_view payload);
    void finish() const { sink_.write(end_tags_); }

private:
    void convert(std::string_view payload);
    void report_unbound_prefix(std::string_view name, const sdk::json_value& content);

    record_format& format_;
    const sdk::byte_sink sink_;
    json::tree_reader reader_;
    std::set<std::string_view> root_prefixes_;
    std::string end_tags_;
    std::string line_;
    bool has_reported_prefix_ = false;
};

}  // namespace mqb::xml
