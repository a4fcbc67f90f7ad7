// Writes one file of any size, or standard output, in a format that cannot be appended to.
#pragma once

#include "destination.hpp"
#include "file_look.hpp"
#include "journal.hpp"
#include "staged_file.hpp"

namespace mqb::file::whole {

// Invariants:
// - The journal has every acknowledged record. It is removed only in close(), and only if the file is published.
// - If there is an encoder, the staged file has the records of the journal. Otherwise it is rebuilt when it is needed.
// - A published file has all records of the journal. A flush need not be the last call, so add() withdraws that file first.
class single_file final : public destination {
public:
    explicit single_file(output_context& context);

    void open() override;
    void add(const sdk::send_call& call) override;
    void finish() override;
    void discard() noexcept override;
    void close() override;

private:
    void open_for_stream();
    void check_name_is_free() const;
    void recover();
    void set_old_records_aside();
    append_result append(std::string_view payload);
    void rebuild();
    void complete_staged();
    void rename_staged(const std::string& name);
    void copy_to_stream() const;
    void withdraw();

    output_context& context_;
    const std::string& path_;
    const bool is_stream_;
    bool is_open_ = false;
    std::optional<journal> journal_;
    std::optional<staged_file> staged_;
    std::optional<file_encoder> encoder_;
    std::optional<file_look> published_;
    bool has_failed_ = false;
    bool has_old_records_ = false;  // the journal is from a run that this one repeats
};

}  // namespace mqb::file::whole
