#include "client/paged_source.hpp"

#include "client/session.hpp"
#include "http_pages/source.hpp"
#include "net/headers.hpp"

namespace mqb::http {

namespace {

class paged_source final : public source {
public:
    paged_source(const sdk::context& context, const config& settings)
        : session_(context, settings, [this](http_client::clock::time_point) { pages_.serve(); }),
          pages_(context, listing_of(settings), session_, [this] { return current_pattern(); }) {}

    sdk::status start_connect(sdk::connect_call& call) override { return pages_.connect(call); }
    sdk::status receive(sdk::receive_call& call) override { return pages_.receive(call); }
    sdk::status start_settle(sdk::settle_call& call) override { return pages_.settle(call); }
    void free_batch(void* batch) override { pages_.free_batch(batch); }
    sdk::status control(sdk::control_call& call) override { return pages_.control(call); }
    void cancel(std::uint64_t operation) override { pages_.cancel(operation); }

private:
    http_pages::request_pattern current_pattern() const {
        const config& current = session_.current();
        http_pages::request_pattern pattern{current.url.substr(), current.pages.value().body.value_or("")};
        std::string name;
        for (const auto& [key, value] : current.custom_headers) {
            net::assign_lower_case(name, key);
            pattern.headers.text(name, value);
        }
        return pattern;
    }

    session session_;
    http_pages::source pages_;
};

}  // namespace

http_pages::listing listing_of(const config& settings) {
    http_pages::listing plan{settings.pages.value(), "pages", settings.url.substr()};
    plan.masked_url = http_pages::masked_option(settings.secret_files, "/url", plan.url);
    plan.masked_body = http_pages::masked_option(settings.secret_files, "/pages/body", plan.body.value_or(""));
    plan.method = settings.method;
    plan.interval = std::chrono::milliseconds(settings.poll_interval_ms);
    plan.follows_redirects = settings.follow_redirects;
    plan.saves_by_default = true;
    return plan;
}

std::unique_ptr<source> make_paged_source(const sdk::context& context, const config& settings) {
    return std::make_unique<paged_source>(context, settings);
}

}  // namespace mqb::http
