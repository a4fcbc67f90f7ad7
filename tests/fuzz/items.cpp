// Splits any bytes as NDJSON and as an event stream. The items do not depend on where the input is cut, and keep to the limit.
#include "sdk/lib/http_pages/item_splitter.hpp"

#include <mqb/sdk/status.hpp>

#include <cstdlib>
#include <vector>

namespace {

using mqb::http_pages::item;
using mqb::http_pages::item_format;

constexpr std::size_t item_limit = 40;

// An item that is too large appears as an empty optional, and ends the list.
std::vector<std::optional<item>> items_of(item_format format, std::string_view body, std::size_t piece) {
    mqb::http_pages::item_splitter splitter(format, item_limit);
    std::vector<std::optional<item>> items;
    try {
        for (std::size_t at = 0; at <= body.size(); at += piece) {
            splitter.feed(body.substr(at, piece));
            if (at + piece > body.size()) splitter.finish();
            while (std::optional<item> one = splitter.next()) {
                if (one->payload.size() > item_limit) std::abort();
                items.push_back(std::move(one));
            }
        }
    } catch (const mqb::sdk::failure&) { items.emplace_back(); }
    return items;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view body{reinterpret_cast<const char*>(data), size};
    for (const item_format format : {item_format::ndjson, item_format::sse})
        if (items_of(format, body, 1 + size % 7) != items_of(format, body, size + 1)) std::abort();
    return 0;
}
