#include "http_sink/authenticator.hpp"

#include "net/headers.hpp"

namespace mqb::http_sink {

namespace {

class oauth2_authenticator final : public authenticator {
public:
    oauth2_authenticator(const http_client::oauth2_settings& config, context owner)
        : owner_(std::move(owner)), tokens_(config, owner_.timeout, std::bind_front(&oauth2_authenticator::on_token, this)) {}

    void prepare() override { tokens_.get(owner_.client); }
    sdk::metadata_block headers_for(const http_client::request& /*request*/) override { return headers_; }
    void forget() override { tokens_.forget_token(); }

    bool on_refused(const http_client::transfer& refused) override {
        if (refused.response.status != 401) return false;
        tokens_.invalidate(std::string(net::value_of(refused.request.headers.view(), "authorization")));
        return true;
    }

private:
    void on_token(const http_client::token_result& result) {
        headers_.clear();
        headers_.text("authorization", result.authorization);
        owner_.on_ready(result.error);
    }

    const context owner_;
    http_client::token_source tokens_;
    sdk::metadata_block headers_;
};

}  // namespace

std::unique_ptr<authenticator> make_oauth2_authenticator(const http_client::oauth2_settings& settings, authenticator::context context) {
    return std::make_unique<oauth2_authenticator>(settings, std::move(context));
}

}  // namespace mqb::http_sink
