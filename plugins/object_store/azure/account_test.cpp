#include "account.hpp"

#include <doctest/doctest.h>

namespace azure = mqb::object_store::azure;

TEST_CASE("a connection string gives the endpoint and one credential") {
    const azure::account keyed =
        azure::parse_connection_string("AccountName=shop;accountkey=a2V5MQ==;EndpointSuffix=core.chinacloudapi.cn;");
    CHECK(keyed.endpoint == "https://shop.blob.core.chinacloudapi.cn");
    CHECK(keyed.key == "key1");
    const azure::account shared =
        azure::parse_connection_string("BlobEndpoint=https://blobs.example/;SharedAccessSignature=?sp=r&sig=a+b%2F%3D");
    CHECK(shared.endpoint == "https://blobs.example");
    CHECK(shared.signature == mqb::aws::parameters{{"sp", "r"}, {"sig", "a+b/="}});
    CHECK(azure::parse_connection_string("UseDevelopmentStorage=true").endpoint == "http://127.0.0.1:10000/devstoreaccount1");
    for (const char* const text :
         {"", "AccountName=shop", "AccountKey=a2V5", "AccountName=shop;AccountKey=?", "AccountName=a/b;AccountKey=a2V5"})
        CHECK_THROWS(azure::parse_connection_string(text));
}

TEST_CASE("the public endpoints follow from the account and the tenant") {
    azure::settings options;
    options.tenant_id = "tenant";
    options.client_id = "client";
    options.client_secret = "secret";
    CHECK(azure::find_account(options, {}, "lake.dfs.core.windows.net").endpoint == "https://lake.blob.core.windows.net");
    options.account = "shop";
    const azure::account found = azure::find_account(options, {}, "");
    CHECK(found.endpoint == "https://shop.blob.core.windows.net");
    CHECK(found.client->token_url == "https://login.microsoftonline.com/tenant/oauth2/v2.0/token");
    CHECK_THROWS(azure::find_account(options, {}, "lake.dfs.core.windows.net"));
    CHECK_THROWS(azure::find_account(options, "http://blobs.example", ""));
}
