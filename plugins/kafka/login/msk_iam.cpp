#include "msk_iam.hpp"

#include "aws/service.hpp"

#include <mqb/sdk/base64.hpp>

namespace mqb::kafka {

namespace {

aws::settings aws_settings_of(const config& settings) {
    const msk_iam_settings& iam = settings.msk_iam.value();
    aws::settings result;
    result.region = iam.region;
    result.profile = iam.profile;
    result.access_key = iam.access_key;
    result.secret_key = iam.secret_key;
    result.session_token = iam.session_token;
    constexpr std::string_view block = "/msk_iam";
    for (sdk::json_member secret : settings.secret_files.members) {
        if (!secret.name.starts_with(block)) continue;
        secret.name.erase(0, block.size());
        result.secret_files.members.push_back(std::move(secret));
    }
    return result;
}

// The names of MSK's brokers end in .kafka.REGION.amazonaws.com or .kafka-serverless.REGION.amazonaws.com.
std::string_view region_in(std::string_view servers) {
    const std::size_t end = servers.find(".amazonaws.com");
    if (end == std::string_view::npos) return {};
    const std::string_view name = servers.substr(0, end);
    const std::string_view service = name.substr(0, name.rfind('.') + 1);
    if (!service.ends_with(".kafka.") && !service.ends_with(".kafka-serverless.")) return {};
    return name.substr(service.size());
}

std::string base64url(std::string_view bytes) {
    std::string text;
    sdk::append_base64(text, bytes);
    std::ranges::replace(text, '+', '-');
    std::ranges::replace(text, '/', '_');
    std::erase(text, '=');
    return text;
}

class msk_iam_provider final : public token_provider {
public:
    msk_iam_provider(sdk::host_ref host, const config& settings)
        : settings_(aws_settings_of(settings)), region_(aws::region_of(settings_, region_in(settings.url))),
          credentials_(host, settings_, region_) {
        if (region_.empty()) throw sdk::bad_config("msk_iam: url does not name an AWS region; set msk_iam.region or AWS_REGION");
    }

    std::string current() override {
        const auto now = aws::wall_clock::now();
        const std::string host = sdk::join("kafka.", region_, ".amazonaws.com");
        const aws::presigned_request request{.host = host,
                                             .region = region_,
                                             .service = "kafka-cluster",
                                             .query = {{"Action", "kafka-cluster:Connect"}},
                                             .lifetime = std::chrono::minutes(15)};
        return base64url(aws::presign(request, credentials_.current(now), now) + "&User-Agent=mqbridge");
    }

    // Far less than the token's lifetime, because a token also expires with the credentials that signed it.
    std::chrono::seconds period() const noexcept override { return std::chrono::seconds(10); }

private:
    const aws::settings settings_;
    const std::string region_;
    aws::credential_provider credentials_;
};

}  // namespace

void check_msk_iam(const config& settings) {
    try {
        aws_settings_of(settings).check_service();
    } catch (const sdk::failure& failed) { throw sdk::bad_config("msk_iam: ", failed.what()); }
}

std::unique_ptr<token_provider> make_msk_iam_provider(sdk::host_ref host, const config& settings) {
    return std::make_unique<msk_iam_provider>(host, settings);
}

}  // namespace mqb::kafka
