#include "http_sink/server_list.hpp"

#include <mqb/sdk/broker/url.hpp>

namespace mqb::http_sink {

namespace {

// Divides the text at each comma that precedes its own scheme.
std::vector<base::url_parts> listed_urls(std::string_view text) {
    const std::string prefix = sdk::join(base::split_url(text).scheme, "://");
    std::vector<base::url_parts> urls;
    std::size_t start = 0;
    for (std::size_t comma = text.find(','); comma != std::string_view::npos; comma = text.find(',', comma + 1)) {
        if (!base::trim(text.substr(comma + 1), " ").starts_with(prefix)) continue;
        urls.push_back(base::split_url(base::trim(text.substr(start, comma - start), " ")));
        start = comma + 1;
    }
    urls.push_back(base::split_url(base::trim(text.substr(start), " ")));
    return urls;
}

sdk::failure invalid_list() {
    return sdk::bad_config("url: the servers of a list may differ only in host and port, as in http://a:9200,http://b:9200");
}

}  // namespace

server parse_servers(std::string_view urls) {
    if (urls.find(',') == std::string_view::npos) return {std::string(urls)};
    const std::vector<base::url_parts> entries = listed_urls(urls);
    const base::url_parts& first = entries.front();
    std::vector<std::string> hosts;
    for (const base::url_parts& entry : entries) {
        const bool has_same_target = base::trim(entry.path, "/") == base::trim(first.path, "/") && entry.query == first.query;
        if (!has_same_target && first.target.size() > 1) return {std::string(urls)};  // a path or a query can contain URLs
        if (!has_same_target || (!entry.user_info.empty() && entry.user_info != first.user_info)) throw invalid_list();
        std::ranges::copy(sdk::broker::split(entry.host, ','), std::back_inserter(hosts));
    }
    if (hosts.size() == 1) return {std::string(urls)};
    for (const std::string& host : hosts) {
        if (host.empty() || host.ends_with(':')) throw invalid_list();
        check_url("url", sdk::join("http://", host));
    }
    return {.url = sdk::join(first.scheme, first.has_scheme ? "://" : "", first.user_info, hosts.front(), first.target),
            .other_hosts = {hosts.begin() + 1, hosts.end()}};
}

void server_list::assign(const server& destination) {
    std::vector<std::string> hosts = destination.other_hosts;
    if (!hosts.empty()) hosts.emplace(hosts.begin(), base::split_url(destination.url).host);
    if (hosts == hosts_) return;
    hosts_ = std::move(hosts);
    current_ = 0;
    last_responding_ = 0;
}

void server_list::direct(std::string& url) const {
    if (hosts_.empty()) return;
    const std::string_view host = base::split_url(url).host;
    if (std::ranges::count(hosts_, host) != 0) url.replace(static_cast<std::size_t>(host.data() - url.data()), host.size(), current());
}

bool server_list::note_failure(std::string_view url) {
    const std::string_view host = base::split_url(url).host;
    if (std::ranges::count(hosts_, host) == 0) return false;
    if (host == current()) current_ = (current_ + 1) % hosts_.size();
    return true;
}

bool server_list::note_response(std::string_view url) {
    if (current_ == last_responding_ || base::split_url(url).host != current()) return false;
    last_responding_ = current_;
    return true;
}

}  // namespace mqb::http_sink
