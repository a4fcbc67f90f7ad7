#include "bound_metadata.hpp"

#include <mqb/sdk/metadata_writer.hpp>

#include <doctest/doctest.h>

using namespace mqb::encrypting;
namespace sdk = mqb::sdk;

namespace {

std::string bound(std::vector<std::string> keys, const sdk::metadata_block& of) {
    bound_metadata one(std::move(keys));
    mqb_message m{};
    m.metadata = of.buffer();
    CHECK(one.of(m) == one.of(m));
    return std::string(one.of(m).value());
}
using namespace std::string_literals;

}  // namespace

TEST_CASE("keys and values have their lengths in front, in the order of the list") {
    sdk::metadata_block all;
    all.text("tenant", "acme").text("other", "x").text("a", "");
    CHECK(bound({"tenant", "a", "b"}, all) == "\0\0\0\6tenant\1\0\0\0\4acme"s + "\0\0\0\1a\1\0\0\0\0"s + "\0\0\0\1b\0"s);
    CHECK(bound({"b", "tenant"}, all) == "\0\0\0\1b\0"s + "\0\0\0\6tenant\1\0\0\0\4acme"s);
}

TEST_CASE("of repeated keys the last one counts, and values are what a transport of texts carries") {
    sdk::metadata_block all;
    all.text("k", "first").number("n", 7).flag("f", true).null("z").text("k", "last");
    CHECK(bound({"k", "n", "f", "z"}, all) ==
          "\0\0\0\1k\1\0\0\0\4last"s + "\0\0\0\1n\1\0\0\0\1"s + "7" + "\0\0\0\1f\1\0\0\0\4true"s + "\0\0\0\1z\1\0\0\0\0"s);
    sdk::metadata_block texts;
    texts.text("n", "7").text("f", "true").text("z", "").text("k", "last");
    CHECK(bound({"k", "n", "f", "z"}, texts) == bound({"k", "n", "f", "z"}, all));
}

TEST_CASE("without a list nothing is bound") {
    bound_metadata none({});
    CHECK_FALSE(none.of(mqb_message{}).has_value());
}
