#include "client/unread_pages.hpp"

#include "http_pages/links.hpp"
#include "json/document.hpp"

#include <mqb/sdk/status.hpp>

namespace mqb::http {

std::string suggested_cursor(const http_client::response& response) try {
    if (http_pages::next_link(response.headers.view())) return "{link: true}";
    constexpr std::size_t max_examined_bytes = 4 << 20;
    const std::string_view body = base::without_byte_order_mark(response.body);
    if (!body.starts_with('{') || body.size() > max_examined_bytes || body.find("next") == std::string::npos) return {};
    json::document_pool parser;
    const json::nodes members = children_of(parser.try_read(body));
    for (const std::string_view name : {"next", "next_url", "next_page", "nextLink", "@odata.nextLink"}) {
        const std::string_view value = json::member(members, name).string();
        if (value.starts_with("http") || value.starts_with('/') || value.starts_with('?')) return sdk::join("{next_url: /", name, '}');
    }
    for (const std::string_view name : {"next_cursor", "nextCursor", "next_page_token", "nextPageToken"})
        if (!json::member(members, name).string().empty()) return sdk::join("{response: /", name, '}');
    return {};
} catch (const sdk::failure&) { return {}; }

}  // namespace mqb::http
