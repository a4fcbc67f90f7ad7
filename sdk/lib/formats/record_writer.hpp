// Record writer: what a message becomes in a file, whatever the format.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <mqb/sdk/message.hpp>

#include "envelope_writer.hpp"
#include "format_options.hpp"
#include "formats/csv/csv_row_end.hpp"
#include "formats/csv/csv_writer.hpp"
#include "text_buffer.hpp"

namespace mqb::formats {

class record_writer {
public:
    explicit record_writer(const format_options& of, std::string path = {});

    // A record is the payload and the delimiter, nothing else.
    bool is_plain() const noexcept { return format_ == record_format::raw; }
    // For a caller that writes a plain payload itself: the refusal that append() would give, or nothing.
    [[nodiscard]] std::string_view why_not_plain(std::string_view payload, bool is_first);

    // Appends the record and its delimiter. is_first: of the file. Nothing: done; else why this message can never be a record, valid
    // until the next call, and nothing was appended.
    std::string_view append(const sdk::message_view& message, bool is_first, text_buffer& to);

    // How a record ends, where not every delimiter ends one.
    std::optional<csv_row_end> row_end() const;

    // Records of this format have to agree with the beginning of their file.
    bool wants_start() const noexcept { return csv_ && dialect_.header; }
    // start: the first bytes of a file that is not empty; is_all: all of them. False: what there is does not count, the next record is
    // the first. Throws sdk::failure where it does not agree.
    bool follow(std::string_view start, bool is_all);

    // What an operator should hear, each once: texts since the last call.
    std::vector<std::string> take_warnings();
    std::int64_t take_lossy_rows() noexcept { return csv_ ? csv_->take_lossy_rows() : 0; }
    escaped_formulas take_escaped_formulas() { return csv_ ? csv_->take_escaped_formulas() : escaped_formulas{}; }

private:
    std::string_view append_plain(std::string_view payload, bool is_first, text_buffer& to);
    std::string_view append_binary(std::string_view payload, bool is_first, text_buffer& to);
    std::string_view why_not_first(std::string_view record);
    std::string_view append_json(std::string_view original, bool is_first, text_buffer& to);

    record_format format_;
    std::string path_;
    csv_dialect dialect_;
    bool strict_, is_verbatim_;
    std::optional<record_frame> frame_;
    std::string delimiter_;
    std::optional<envelope_writer> envelope_;
    std::optional<csv_writer> csv_;
    std::vector<std::string> warnings_;
    std::string why_;
};

}  // namespace mqb::formats
