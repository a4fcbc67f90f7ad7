// Writes one file of any size, or standard output, in a format that cannot be appended to.
#pragma once

#include "destination.hpp"
#include "file_look.hpp"
#include "journal.hpp"
#include "staged_file.hpp"

namespace mqb::file::whole {

// Invariants:
// - The journal has every acknowledged record. It is removed only in close(), and only if the file is published.
// - If there is an encoder and it is not a trial, the staged file has the records of the journal. Otherwise it is rebuilt when it is
//   needed. A trial only checks records and widens the schema, so that one rebuild serves many changes.
// - A published file has all records of the journal. A flush need not be the last call, so add() withdraws that file first.
class single_file final : public destination {
public:
    single_file(output_context& context, const sdk::context& route);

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
    std::string set_aside();
    bool may_be_cut_short() const;
    void add_message(const sdk::send_call& call, const sdk::message_view& message);
    append_result append(std::string_view payload, std::string_view notation);
    void rebuild();
    void replay();
    void start_encoder(file_encoder::write_function output);
    void complete_staged();
    void rename_staged(const std::string& name);
    void copy_to_stream() const;
    void withdraw();

    output_context& context_;
    const std::string& path_;
    const bool is_stream_;
    const bool expects_end_;                    // a nested output may not be told of the input's end
    const std::unique_ptr<format> old_format_;  // keeps the schema of old records out of the new file
    bool is_open_ = false;
    std::optional<journal> journal_;
    std::optional<staged_file> staged_;
    std::optional<file_encoder> encoder_;
    std::optional<file_look> published_;
    std::uint64_t record_count_ = 0;    // in the journal
    std::uint64_t replayed_count_ = 0;  // by all rebuilds
    std::uint64_t message_count_ = 0;   // of this run, including refused ones
    bool is_trial_ = false;
    bool has_failed_ = false;
    bool has_old_records_ = false;  // the journal is from a run that this one repeats
};

}  // namespace mqb::file::whole
