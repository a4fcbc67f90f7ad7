// Turns the bytes of one file after another into messages. It owns the buffer, the encoding and malformed records; its caller supplies
// the bytes and keeps the positions.
#pragma once

#include <functional>
#include <map>

#include <mqb/sdk/host.hpp>

#include "decoded_text.hpp"
#include "file_start.hpp"
#include "formats/reader.hpp"
#include "intake.hpp"
#include "long_record.hpp"

namespace mqb::formats {

// What is known about the end of the supplied bytes.
struct data_end {
    bool is_reached = false;   // no more bytes come for now, so these must do to detect the encoding
    bool ends_record = false;  // the last record needs no delimiter
    bool is_idle = false;      // a multi-line record does not wait for the start of the next one
};

// Invariants:
// - An offset counts the supplied bytes, before any conversion.
// - The buffer holds a record of more than a few MiB only after its end has shown that it is within the limit.
// - A malformed record stops take() until add_malformed() has put it into a batch, so the order of records is kept.
// What cannot be decoded is thrown as undecodable, and start() must follow. Threads: one at a time.
class record_decoder {
public:
    using log_function = std::function<void(const std::string& text, bool is_warning)>;

    // The options must outlive it.
    record_decoder(sdk::host_ref host, const format_options& options, log_function log, std::size_t buffer_size = block::usual)
        : host_(host), options_(options), log_(std::move(log)), text_(buffer_size) {}

    // Begins a file, whose first byte has the offset `origin`. `subject` names it in warnings and rejections.
    void start(std::string subject, const intake_source& source = {}, std::uint64_t origin = 0);
    // After start(): continues at a record inside the file. Returns the position from which the bytes must be supplied.
    std::uint64_t resume(std::uint64_t position, std::string_view first_bytes);
    // After resume(): how many of the bytes between `first_bytes` and the position must still be passed, in order, before take().
    std::uint64_t missing_earlier_bytes() const noexcept { return missing_earlier_bytes_; }
    void pass_earlier_bytes(std::string_view bytes);
    // How many first bytes resume() needs at most.
    std::size_t header_limit() const noexcept { return options_.format == record_format::raw || is_binary(options_.format) ? 4 : 1 << 20; }
    // Warns or throws if a file of this size cannot consist of whole records.
    void check_size(std::uint64_t size, bool may_refuse);

    std::span<char> room();
    void filled(std::size_t size) { text_.filled(size); }
    // Whether converted text ends with an incomplete character. It becomes invalid when take() is told that the record ends.
    bool ends_inside_character() const noexcept { return text_.ends_inside_character(); }
    void discard_unread() { text_.drop(unread().size()); }
    // Frees the buffers while the source is idle.
    void trim() { text_.trim(); }

    // Before the first take() into a batch. `ends` gets the offset behind each message. Records that were delivered before are not
    // counted in metrics again.
    void begin_batch(std::uint64_t lane, std::vector<std::uint64_t>* ends, bool is_repeat = false) noexcept;
    void track_skipped_rows(std::vector<std::uint32_t>* places, bool adds) noexcept { intake_->track_skipped_rows(places, adds); }
    // Each message gets the line on which its record ends as this metadata. It needs `ends`. `earlier` lines precede the first supplied byte.
    void number_lines(std::string_view key, std::uint64_t earlier = 0) noexcept {
        line_key_ = key;
        earlier_lines_ = earlier;
    }
    // Returns false if the batch is full.
    bool take(sdk::batch& batch, const batch_limits& limits, data_end end);
    bool has_malformed() const noexcept { return malformed_.kind != found::more; }
    // Returns false if the batch is full.
    bool add_malformed(sdk::batch& batch, const batch_limits& limits);

    // Since start(), malformed ones included.
    std::uint64_t records() const noexcept { return records_; }
    // With number_lines(): those that end between the first supplied byte and offset().
    std::uint64_t lines() const noexcept { return malformed_.size > 0 ? malformed_.line - 1 : lines_; }
    // The offset of the first byte that is in no message yet.
    std::uint64_t offset() const noexcept { return malformed_.size > 0 ? malformed_.begin : text_.offset(); }
    std::uint64_t unfinished_bytes() const noexcept { return text_.end_offset() - offset(); }
    std::string_view unread() const noexcept { return text_.unread(); }
    bool has_unfinished_data() const noexcept { return malformed_.size > 0 || unread().find_first_not_of(" \t\r\n") != std::string::npos; }

private:
    struct malformed_record {
        found kind = found::more;  // until the record is complete
        std::string bytes;         // of an oversized record, only the first
        std::uint64_t size = 0;
        std::uint64_t begin = 0, end = 0;
        std::uint64_t line = 0;
        bool is_invalid_text = false;  // then `bytes` are not converted
        bool is_cut = false;
        std::optional<long_record> copy;  // of the supplied bytes, while the record may still be within the limit
    };

    // What a file that was left at this offset needs of its earlier text.
    struct text_summary {
        std::uint64_t offset = 0;
        std::string text;
    };

    void remember_earlier_text();
    void ask_for_earlier_bytes(const file_start& start, std::string_view first_bytes, std::uint64_t position, std::uint64_t origin);
    bool knows_start(bool is_end_reached);
    void set_encoding(const file_start& start);
    look take_records(sdk::batch& batch, const batch_limits& limits, bool ends_record);
    std::uint64_t line_of(std::size_t index) const;
    std::optional<std::size_t> add_lines(sdk::batch& batch, std::uint32_t count) const;
    void convert_ends(std::size_t first);
    void report_notices();
    void warn(std::string_view text) { log_(sdk::join(subject_, ": ", text), true); }
    void keep_malformed(const look& record);
    void keep_long_part(const look& part);
    void restore_long_record();
    void check_header() const;
    std::string describe_malformed() const;
    std::string describe_oversized() const;

    sdk::host_ref host_;
    const format_options& options_;
    const log_function log_;
    std::string subject_;
    std::unique_ptr<intake> intake_;
    decoded_text text_;
    malformed_record malformed_;
    std::uint64_t long_record_end_ = 0;  // the offset behind the last restored one
    std::uint64_t resumed_at_ = 0, records_ = 0;
    std::uint64_t lines_ = 0;  // before the buffer
    bool may_use_file_ = false;
    bool source_keeps_records_ = false;

    std::optional<decoded_text> earlier_text_;  // while bytes are missing
    std::uint64_t missing_earlier_bytes_ = 0;
    std::map<std::string, text_summary> summaries_;  // by subject, so that switching between growing files does not read them again

    std::string_view line_key_;
    std::uint64_t earlier_lines_ = 0;
    std::uint64_t lane_ = 0;
    std::vector<std::uint64_t>* ends_ = nullptr;
    bool is_repeat_ = false;
    bool intake_knows_batch_ = false;
};

}  // namespace mqb::formats
