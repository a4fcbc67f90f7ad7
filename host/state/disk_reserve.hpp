// Spare space in the state directory, for the small writes with which a host recovers from a full disk.
#pragma once

#include <cerrno>
#include <filesystem>

namespace mqb::state {

[[nodiscard]] inline bool is_space_error(int error) noexcept { return error == ENOSPC || error == EDQUOT; }

// Whether less than the size of the reserve can be written there. It tries, so it also notices a quota.
[[nodiscard]] bool is_disk_full(const std::filesystem::path& directory);

// Creates or refills the file `reserve`, unless space is scarce already.
void keep_disk_reserve(const std::filesystem::path& directory);

// If the disk is full, this frees the reserve while it lives. The file itself stays, so that it keeps its owner when root uses it.
class reserve_loan {
public:
    explicit reserve_loan(const std::filesystem::path& directory);
    ~reserve_loan();
    reserve_loan(const reserve_loan&) = delete;
    reserve_loan& operator=(const reserve_loan&) = delete;

private:
    int file_ = -1;
};

}  // namespace mqb::state
