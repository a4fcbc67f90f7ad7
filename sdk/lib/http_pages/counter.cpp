#include "http_pages/counter.hpp"

#include <mqb/sdk/broker/values.hpp>

#include <algorithm>

namespace mqb::http_pages {

namespace {

std::optional<counter> counter_at(const std::string& cursor, std::size_t begin, bool is_page) {
    const std::size_t end = std::min(cursor.find_first_of("&\"", begin), cursor.size());
    const auto number = sdk::broker::number_in<std::int64_t>(std::string_view(cursor).substr(begin, end - begin));
    if (!number || number.value() < 0) return std::nullopt;
    return counter{cursor.substr(0, begin), cursor.substr(end), number.value(), is_page};
}

std::optional<counter> named_counter(const listing& plan, const std::string& cursor, std::string_view name, bool is_page) {
    for (const char separator : {'?', '&'}) {
        const std::string parameter = sdk::join(separator, name, '=');
        if (plan.uses(parameter + "{cursor}")) return counter_at(cursor, cursor.starts_with('"') ? 1 : 0, is_page);
        const std::size_t begin = cursor.find(parameter);
        if (plan.follows_urls() && begin != std::string::npos) return counter_at(cursor, begin + parameter.size(), is_page);
    }
    return std::nullopt;
}

}  // namespace

std::optional<counter> counter::find(const listing& plan, const std::string& cursor) {
    if (plan.counts()) return counter_at(cursor, 0, plan.cursor.page);
    if (plan.cursor.item) return std::nullopt;
    for (const char* const name : {"page", "page[number]", "page%5Bnumber%5D"})
        if (auto found = named_counter(plan, cursor, name, true)) return found;
    for (const char* const name : {"offset", "page[offset]", "page%5Boffset%5D", "skip", "$skip", "%24skip", "start", "startAt"})
        if (auto found = named_counter(plan, cursor, name, false)) return found;
    return std::nullopt;
}

bool counts_up(std::string_view cursor, std::string_view next, std::int64_t page_size) {
    constexpr std::string_view digits = "0123456789";
    const std::string_view common(cursor.begin(), std::ranges::mismatch(cursor, next).in1);
    const std::size_t begin = common.find_last_not_of(digits) + 1;  // npos becomes 0
    const auto take_number = [&](std::string_view& text) {
        const std::size_t end = std::min(text.find_first_not_of(digits, begin), text.size());
        const auto number = sdk::broker::number_in<std::int64_t>(text.substr(begin, end - begin));
        text.remove_prefix(end);
        return number;
    };
    const auto before = take_number(cursor);
    const auto after = take_number(next);
    if (!before || !after || cursor != next) return false;
    const std::int64_t step = after.value() - before.value();
    return step == 1 || step == page_size;
}

}  // namespace mqb::http_pages
