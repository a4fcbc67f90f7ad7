// Reads any bytes as a Link header, a stored position and a page. A position that results can be stored and read back.
#include "http_pages/links.hpp"
#include "http_pages/pager.hpp"
#include "http_pages/placeholders.hpp"

#include <cstdlib>

namespace {

namespace pages = mqb::http_pages;

void check_round_trip(const pages::position& place) noexcept {
    if (pages::position::parse(place.text(), {}).text() != place.text()) std::abort();
}

void read_as_page(const pages::listing& plan, std::string_view text) try {
    mqb::http_client::response response;
    response.status = 200;
    response.body = text;
    response.headers.raw_bytes("link", text);
    pages::request_target target(false);
    target.begin("http://example.com/a?api_key=1", "GET", "");
    pages::pager reader(plan, [](std::string_view) {});
    reader.read_page(response, target);
    check_round_trip(*reader.current());
    const std::string query = pages::fill_url("?a={cursor}", {.cursor = reader.current()->cursor});
    if (query.find_first_of("&#/ ") != std::string::npos) std::abort();
} catch (const mqb::sdk::failure&) {}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view text{reinterpret_cast<const char*>(data), size};
    pages::listing plan;
    plan.cursor.link = true;
    read_as_page(plan, text);

    plan.items = "/items";
    read_as_page(plan, text);
    plan.cursor = {};
    plan.url = "http://example.com/a?offset={cursor}";
    read_as_page(plan, text);

    plan.since.emplace().item = "/id";
    for (const auto source : {&pages::cursor_settings::next_url, &pages::cursor_settings::response, &pages::cursor_settings::item}) {
        plan.cursor = {};
        plan.cursor.*source = "/next";
        read_as_page(plan, text);
    }
    try {
        check_round_trip(pages::position::parse(text, {}));
    } catch (const std::runtime_error&) {}
    return 0;
}
