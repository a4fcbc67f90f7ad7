#include "removal.hpp"

#include <doctest/doctest.h>

#include <linux/magic.h>

TEST_CASE("deleting on a network file system needs a stated period, and warns") {
    using mqb::file::check_remote_delete;
    mqb::file::config settings;
    CHECK(check_remote_delete(settings, EXT4_SUPER_MAGIC).empty());
    CHECK_THROWS_AS(check_remote_delete(settings, NFS_SUPER_MAGIC), mqb::sdk::failure);
    settings.stable_for_ms = 60'000U;
    CHECK_FALSE(check_remote_delete(settings, NFS_SUPER_MAGIC).empty());
    settings.move_to = "done";
    CHECK(check_remote_delete(settings, NFS_SUPER_MAGIC).empty());
}
