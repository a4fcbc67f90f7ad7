// The condition of a listing's guarantee, as a rule of x-mqb-warnings. `check` prints its text, and the input logs it at the start.
#pragma once

#include <string_view>

namespace mqb::http_pages {

inline constexpr std::string_view paging_limit =
    R"([{"limit":true,"text":"the guarantee does not cover an item that is added or moved before the read position. If pages are )"
    R"(counted, it survives removals only with distinct JSON items and a recognized offset or page number"}])";

}  // namespace mqb::http_pages
