#include "commit_witness.hpp"

#include <fstream>

namespace mqb::sqlx {

commit_witness::commit_witness(std::string_view directory) {
    if (directory.empty()) return;
    file_ = std::filesystem::path(directory) / "mirror_time";
    std::ifstream(file_) >> committed_time_;
}

bool commit_witness::resume(std::int64_t stored_time) {
    expected_.clear();
    return stored_time < committed_time_;
}

void commit_witness::expect(std::uint64_t ticket, std::int64_t time) {
    if (time != 0 && (expected_.empty() || expected_.back().second != time)) expected_.emplace_back(ticket, time);
}

void commit_witness::confirm(std::uint64_t ticket) {
    while (!expected_.empty() && expected_.front().first <= ticket) {
        committed_time_ = expected_.front().second;
        expected_.pop_front();
        is_changed_ = true;
        if (saved_.is_due(std::chrono::seconds(1))) save();
    }
}

// A partial write leaves a smaller number.
void commit_witness::save() noexcept {
    if (file_.empty() || !std::exchange(is_changed_, false)) return;
    std::error_code ignored;
    std::filesystem::create_directories(file_.parent_path(), ignored);
    std::ofstream(file_) << committed_time_;
}

}  // namespace mqb::sqlx
