// Resolves endpoints from a profile, without contacting any.
#include "endpoints.hpp"

#include <doctest/doctest.h>

#include <unistd.h>
#include <cstdlib>
#include <filesystem>
#include <fstream>

namespace mqb::aws {

namespace {

// Replaces the AWS settings of this process with one configuration file.
struct scratch_config {
    explicit scratch_config(const char* text) {
        for (const char* name : {"AWS_PROFILE", "AWS_ENDPOINT", "AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL_SQS",
                                 "AWS_USE_FIPS_ENDPOINT", "AWS_USE_DUALSTACK_ENDPOINT", "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"})
            ::unsetenv(name);
        ::close(::mkstemp(path.data()));
        std::ofstream(path) << text;
        ::setenv("AWS_CONFIG_FILE", path.c_str(), 1);
        ::setenv("AWS_SHARED_CREDENTIALS_FILE", "/dev/null", 1);
    }
    ~scratch_config() { ::unlink(path.c_str()); }

    std::string path = (std::filesystem::temp_directory_path() / "mqb-aws-").string() + std::string(6, 'X');
};

}  // namespace

TEST_CASE("the environment comes before the services section, and that before the profile's endpoint_url") {
    const scratch_config config(
        "[default]\nendpoint_url = http://all\nservices = mine\n[services  mine]\ns3 =\n  endpoint_url = http://s3\n"
        "[profile lost]\nservices = none\n[profile ignoring]\nendpoint_url = http://all\nignore_configured_endpoint_urls = true\n");
    const endpoint_resolver resolver(std::nullopt);
    CHECK(resolver.custom_url("s3") == "http://s3");
    CHECK(resolver.custom_url("sqs") == "http://all");
    CHECK(!endpoint_resolver("ignoring").custom_url("s3"));
    CHECK_THROWS_WITH(endpoint_resolver("lost").custom_url("s3"),
                      "the AWS profile \"lost\" refers to [services none], which does not exist");
    ::setenv("AWS_ENDPOINT_URL", "http://variable", 1);
    CHECK(resolver.custom_url("s3") == "http://variable");
}

TEST_CASE("FIPS and dual-stack settings select their hosts") {
    const scratch_config config("[profile fips]\nuse_fips_endpoint = True\n");
    CHECK(endpoint_resolver(std::nullopt).public_host("sqs", "cn-north-1") == "sqs.cn-north-1.amazonaws.com.cn");
    CHECK(endpoint_resolver("fips").public_host("sqs", "us-east-1") == "sqs-fips.us-east-1.amazonaws.com");
    CHECK(endpoint_resolver("fips").public_host("sts", "us-gov-west-1") == "sts.us-gov-west-1.amazonaws.com");
    CHECK(endpoint_resolver("fips").public_host("s3", "us-gov-west-1") == "s3-fips.us-gov-west-1.amazonaws.com");
    ::setenv("AWS_USE_DUALSTACK_ENDPOINT", "true", 1);
    CHECK(endpoint_resolver("fips").public_host("s3", "us-east-1") == "s3-fips.dualstack.us-east-1.amazonaws.com");
    CHECK(endpoint_resolver(std::nullopt).public_host("sns", "eu-west-1") == "sns.eu-west-1.api.aws");
}

}  // namespace mqb::aws
