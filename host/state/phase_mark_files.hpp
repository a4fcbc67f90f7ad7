// phase_mark_files: the marks of sequences in files: one JSON object, the keys of the sequences and their marks.
#pragma once

#include "core/structural/phase_marks.hpp"

#include <mutex>
#include <string>

namespace mqb::state {

// A store is file:///PATH. A file is replaced whole, with what else stands in it: it belongs to the sequences of one host at a time.
// Thread-safe.
class phase_mark_files final : public core::phase_marks {
public:
    [[nodiscard]] std::string fault_of(const std::string& store) const override;
    [[nodiscard]] core::result<std::optional<std::string>> load(const std::string& store, const std::string& key) override;
    [[nodiscard]] core::result<void> save(const std::string& store, const std::string& key, const std::string& value) override;

private:
    std::mutex mutex_;
};

}  // namespace mqb::state
