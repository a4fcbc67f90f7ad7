#include "core/structural/branch_notes.hpp"

#include "core/ledger/branch_receipts.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

// The fields of a note. The names of the branches follow them.
enum branch_field : std::uint8_t { sent_content, merged_result, fixed_branch_fields };

}  // namespace

branch_notes::branch_notes(resume_notes& notes, std::string path, const std::vector<std::uint64_t>& fingerprints)
    : notes_(notes), path_(std::move(path)) {
    for (std::size_t number = 0; number < fingerprints.size(); ++number) {
        const bool is_unique = std::ranges::count(fingerprints, fingerprints[number]) == 1;
        names_.push_back(std::to_string(fingerprints[number]) + (is_unique ? "" : '#' + std::to_string(number)));
    }
}

void branch_notes::put(const message& subject, const taken_by& taken) {
    resume_note note{path_, {std::to_string(content_fingerprint(subject)), std::to_string(taken.as)}};
    for (std::size_t number = 0; number < names_.size(); ++number)
        if ((taken.branches >> number & 1U) != 0) note.fields.push_back(names_[number]);
    notes_.put(subject.id, std::move(note));
}

taken_by branch_notes::take(const message& subject) {
    const std::optional<resume_note> note = notes_.take(subject.id, path_, [&subject](const resume_note& candidate) {
        const std::vector<std::string>& fields = candidate.fields;
        return fields.size() >= fixed_branch_fields && fields[sent_content] == std::to_string(content_fingerprint(subject));
    });
    taken_by taken;
    if (!note) return taken;
    const std::string& result = note->fields[merged_result];
    std::from_chars(result.data(), std::to_address(result.end()), taken.as);
    const auto having = std::span{note->fields}.subspan(fixed_branch_fields);
    for (std::size_t number = 0; number < names_.size(); ++number)
        if (std::ranges::contains(having, names_[number])) taken.branches |= std::uint64_t{1} << number;
    return taken;
}

}  // namespace mqb::core
