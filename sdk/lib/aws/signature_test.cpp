#include "signature.hpp"

#include "profile.hpp"

#include <mqb/base/url.hpp>

#include <doctest/doctest.h>

using namespace mqb::aws;

// The expected value is that of the case "get-vanilla" in AWS's published signing test suite.
TEST_CASE("a request gets the signature that AWS publishes for it") {
    parameters headers{{"host", "example.amazonaws.com"}};
    const std::string empty_hash = sha256_hex("");
    sign({"GET", "/", "", empty_hash, "us-east-1", "service"}, {"AKIDEXAMPLE", "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY"},
         wall_clock::from_time_t(1'440'938'160), headers);
    CHECK(headers["authorization"] ==
          "AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/20150830/us-east-1/service/aws4_request, SignedHeaders=host;x-amz-date, "
          "Signature=5fa00fa31553b73ebf1942676e86291e8372ff2a2260956d9b8aae1d763fbf31");
}

TEST_CASE("parameters are sorted after encoding, and an empty one keeps its equals sign") {
    CHECK(encode_parameters({{"uploads", ""}, {"a b", "x=/é"}, {"a-b", "~"}}) == "a%20b=x%3D%2F%C3%A9&a-b=~&uploads=");
    CHECK(mqb::base::percent_encoded("year=2026/a+b", "/") == "year%3D2026/a%2Bb");
}

TEST_CASE("a profile is read from its own section, without comments, and nested settings keep their parent") {
    const std::string_view text =
        "[default]\r\nregion=a\n[ profile  dev ] # note\n; region = b\nRegion = eu-west-1 ; why\ns3 =\n  region = c\nkey=x#y=\n";
    CHECK(read_section(text, "default") == parameters{{"region", "a"}});
    CHECK(read_section(text, "profile dev") == parameters{{"region", "eu-west-1"}, {"s3", ""}, {"s3.region", "c"}, {"key", "x#y="}});
    CHECK(!read_section(text, "dev"));
}
