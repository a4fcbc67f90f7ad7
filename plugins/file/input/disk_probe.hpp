// Answers the questions of the table of progress from the real file system.
#pragma once

#include <list>

#include "file_lister.hpp"
#include "packed/packed_input.hpp"
#include "writer_evidence.hpp"

namespace mqb::file {

// Threads: one at a time.
class disk_probe final : public file_probe {
public:
    // The references must outlive it.
    disk_probe(sdk::host_ref host, const input_plan& plan, const file_lister& lister, const open_files& descriptors)
        : host_(host), plan_(plan), lister_(lister), descriptors_(descriptors),
          evidence_(plan.rules.follows_rotation() ? writer_evidence::of_process() : std::make_shared<writer_evidence>()) {}

    std::expected<std::unique_ptr<probed_file>, probe_failure> open(const listed_file& file) override;
    bool is_at_its_path(const listed_file& file) override;
    bool matches(const std::string& path) override { return lister_.matches(path); }

    writer_evidence& evidence() noexcept { return *evidence_; }
    // Comparing a large file takes several time slices.
    [[nodiscard]] bool is_comparing() const noexcept { return comparison_ != nullptr; }
    void continue_comparison();
    void forget_comparisons() noexcept { outlines_.clear(); }

private:
    class opened;

    struct file_outline {
        file_id id;
        std::uint64_t size = 0;
        std::int64_t changed = 0;
        bool unpacks = false;
        text_outline text;
    };
    struct comparison {
        comparison(const std::string& path, file_outline empty) : bytes(path), result(std::move(empty)) {}

        input_file bytes;
        std::optional<packed_input> unpacked;
        file_outline result;
    };

    std::optional<text_outline> outline(const listed_file& file, int descriptor, const text_outline& empty, bool unpacks);
    // Returns true when it is complete.
    bool advance(comparison& job);

    sdk::host_ref host_;
    const input_plan& plan_;
    const file_lister& lister_;
    const open_files& descriptors_;
    const std::shared_ptr<writer_evidence> evidence_;
    std::unique_ptr<comparison> comparison_;
    std::list<file_outline> outlines_;  // of the comparisons that took longer
};

}  // namespace mqb::file
