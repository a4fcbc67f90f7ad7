#include "core/released_texts.hpp"

#include <doctest/doctest.h>

#include <optional>
#include <utility>
#include <vector>

namespace mqb::core::released {

TEST_CASE("the error of a stored dead letter has exactly its own meaning") {
    const std::vector<std::pair<std::string_view, std::optional<meaning>>> errors{
        {"file source 'in.txt': the line is too long", meaning::unreadable_file_record},
        {"csv: file source 'in.csv': a quote is not closed", meaning::unreadable_file_record},
        {"one of the 3 messages in it: refused", meaning::part_failed},
        {"one of the 2 messages in it: Retries exhausted after 3 attempts", meaning::part_failed},
        {"the server wants one of the columns", std::nullopt},
        {"isolate: the route crashed three times with only this message in flight: SIGSEGV", meaning::route_crashed},
    };
    for (const auto& sample : errors) {
        for (const meaning code : {meaning::unreadable_file_record, meaning::part_failed, meaning::route_crashed}) {
            INFO(sample.first, " and the meaning ", static_cast<int>(code));
            CHECK(means(sample.first, code) == (sample.second == code));
        }
    }
}

}  // namespace mqb::core::released
