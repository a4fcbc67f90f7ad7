// Tells kinds of file systems apart, by the f_type of statfs. Older kernel headers lack some of the names.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>

#include <sys/vfs.h>

namespace mqb::file {

// 0 if it is unknown.
inline std::uint32_t volume_type_at(const std::string& path) noexcept {
    struct statfs volume {};
    return ::statfs(path.c_str(), &volume) == 0 ? static_cast<std::uint32_t>(volume.f_type) : 0;
}

inline std::uint32_t volume_type_of(int descriptor) noexcept {
    struct statfs volume {};
    return ::fstatfs(descriptor, &volume) == 0 ? static_cast<std::uint32_t>(volume.f_type) : 0;
}

// Leases and inotify see every writer on ext4, XFS, Btrfs, tmpfs, overlayfs, ZFS and F2FS.
inline bool is_local_volume(std::uint32_t type) noexcept {
    constexpr std::array<std::uint32_t, 7> types{0xef53, 0x58465342, 0x9123683e, 0x01021994, 0x794c7630, 0x2fc12fc1, 0xf2f52010};
    return std::ranges::contains(types, type);
}

// NFS, CIFS, SMB2, Ceph and FUSE.
inline bool is_remote_volume(std::uint32_t type) noexcept {
    constexpr std::array<std::uint32_t, 5> types{0x6969, 0xff534d42, 0xfe534d42, 0x00c36400, 0x65735546};
    return std::ranges::contains(types, type);
}

}  // namespace mqb::file
