// Reads any bytes as the C header of mqbridge-qmb-import. Accepted numbers must be valid in a route file, and errors must name the file.
#include "plugins/association/qmb/config.hpp"
#include "plugins/association/qmb/import/header_numbers.hpp"
#include "tests/fuzz/check.hpp"

#include <utility>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::association::qmb;
    try {
        const c_header header("site.h", {reinterpret_cast<const char*>(data), size});
        std::set<std::pair<bool, std::int64_t>> used;
        for (const number_setting& setting : numbers_in(header)) {
            check(std::in_range<std::int16_t>(setting.value));
            check(used.emplace(setting.option.ends_with("class"), setting.value).second);
            check(setting.comment.find_first_of("\r\n") == std::string::npos);
        }
    } catch (const mqb::sdk::failure& error) { check(std::string_view(error.what()).starts_with("site.h")); }
    return 0;
}
