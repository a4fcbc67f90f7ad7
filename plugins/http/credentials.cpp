#include "credentials.hpp"

#include "net/credential_names.hpp"
#include "net/headers.hpp"

namespace mqb::http {

bool is_credential(std::string_view name) noexcept { return net::is_credential_header(name) || net::is_credential_name(name); }

bool repeats_url(std::string_view name) noexcept {
    static constexpr std::string_view names[] = {"referer", "x-original-uri", "x-original-url", "x-forwarded-uri", "x-envoy-original-path"};
    return std::ranges::find(names, name) != std::end(names);
}

std::string masked_url(std::string_view url, std::span<const std::string> kept) {
    const std::size_t mark = url.find('?');
    if (mark == std::string_view::npos) return std::string(url);
    return sdk::join(url.substr(0, mark + 1), net::masked_query(url.substr(mark + 1), kept));
}

void add_without_credentials(sdk::metadata_block& to, const sdk::metadata_entry& header, std::span<const std::string> kept,
                             sdk::broker::omissions& left_out) {
    const std::string_view name = header.key();
    const bool has_url = repeats_url(name);
    if ((!has_url && !is_credential(name)) || net::is_listed(name, kept))
        to.entry(header);
    else if (has_url)
        to.text(name, masked_url(header.value(), kept));
    else
        left_out.add(name, "it looks like a credential. If the receiver needs it, add the name to keep_names");
}

}  // namespace mqb::http
