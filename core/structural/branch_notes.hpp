// Which branches of a fanout have a message, as a note that stays with the message while it waits for a retry.
#pragma once

#include "core/structural/partly_sent.hpp"
#include "core/waiting/resume_notes.hpp"

namespace mqb::core {

// A note names the branches by their fingerprints, because the route may be edited before the message comes back.
class branch_notes {
public:
    // `fingerprints` has one for each branch.
    branch_notes(resume_notes& notes, std::string path, const std::vector<std::uint64_t>& fingerprints);

    [[nodiscard]] bool is_empty() const noexcept { return notes_.is_empty(); }
    void put(const message& subject, const taken_by& taken);
    [[nodiscard]] taken_by take(const message& subject);

private:
    resume_notes& notes_;
    std::string path_;
    std::vector<std::string> names_;  // of the branches
};

}  // namespace mqb::core
