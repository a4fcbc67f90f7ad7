// Reads the records of an XML file, one at a time.
#pragma once

#include "../element_decoder.hpp"
#include "format.hpp"
#include "scanner.hpp"

namespace mqb::xml {

// A position is the scanner's offset behind a record. It does not hold the open elements, so a reader resumes by scanning up to it.
class record_reader {
public:
    record_reader(record_format& format, sdk::byte_source file, std::uint64_t position);

    void read(sdk::format_batch& batch);

private:
    // Both take one token, and return true if it ends a record, which is then the scanner's marked range.
    bool scan_outside_records();
    bool scan_inside_record();
    bool enter_element(bool is_empty);
    void leave_element();
    void check_root_attributes();
    void check_text();
    void check_end(token last);
    void note_record(const std::string& name);
    void deliver(sdk::format_batch& batch);
    void convert();
    std::string open_path() const;
    sdk::failure error(std::string_view problem) const;
    sdk::failure truncation(std::string_view inside);

    record_format& format_;
    const format_config& options_;
    const std::uint64_t resume_position_;
    text_source source_;
    scanner scanner_;
    element_decoder decoder_;
    std::vector<std::string> open_elements_;  // down to the current record
    text_place start_;                        // of the current record, or of the last token outside one
    std::string record_name_;                 // as the source encodes it
    std::uint64_t record_depth_ = 0;          // the open elements of that name; 0 outside a record
    std::string first_record_name_;
    std::set<std::string> other_paths_;  // a sample of the elements before the first record
    std::string json_;
    std::string skipped_;  // why the last token is rejected, if it has data outside the records
    bool is_at_end_ = false;
    bool has_root_ = false;
};

}  // namespace mqb::xml
