// Reads the bytes as a library's search path, and as a version and a range on two lines. The order of versions is antisymmetric.
#include "sdk/dropin/search_path.hpp"
#include "sdk/dropin/versions.hpp"
#include "tests/fuzz/check.hpp"

#include <cstdint>
#include <sstream>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    std::istringstream file{std::string{reinterpret_cast<const char*>(data), size}};
    std::string version;
    std::string range;
    std::getline(std::getline(file, version), range);
    (void)mqb::dropin::fault_in_search_path(file);

    check(mqb::dropin::is_in_range(version, range).has_value() == mqb::dropin::is_in_range("0", range).has_value());
    if (const auto order = mqb::dropin::compare_versions(version, range))
        check(mqb::dropin::compare_versions(range, version) ==
              (0 <=> *order));  // NOLINT(modernize-use-nullptr): an ordering compares with 0
    return 0;
}
