#include "host/server/fleet/shares.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace {

// Each host holds the next `count` routes, and stands by for all others.
std::vector<mqb::host::host_note> hosts_holding(const std::vector<int>& counts) {
    std::vector<mqb::host::host_note> hosts(counts.size());
    int next = 0;
    for (std::size_t i = 0; i < counts.size(); ++i) {
        hosts[i].id = std::to_string(i);
        for (int held = 0; held < counts[i]; ++held) {
            const std::string name = std::to_string(next++);
            for (auto& note : hosts) note.standby.insert(name);
            hosts[i].movable.insert(hosts[i].standby.extract(name));
        }
    }
    return hosts;
}

// Each as its giver, if any, and its taker.
std::string transfers_among(const std::vector<mqb::host::host_note>& hosts) {
    std::string text;
    for (const auto& one : mqb::host::even_out(hosts)) text += one.second.from + '>' + one.second.to + ' ';
    return text;
}

}  // namespace

TEST_CASE("shares become even with the fewest transfers") {
    CHECK(transfers_among(hosts_holding({6, 0, 0})) == "0>1 0>2 0>1 0>2 ");
    CHECK(transfers_among(hosts_holding({3, 6, 0})) == "1>2 1>2 1>2 ");
    CHECK(transfers_among(hosts_holding({3, 2, 3})).empty());
}

TEST_CASE("transfers do not depend on the order of the notes") {
    auto hosts = hosts_holding({5, 0, 0});
    const std::string expected = transfers_among(hosts);
    std::ranges::reverse(hosts);
    CHECK(transfers_among(hosts) == expected);
}

TEST_CASE("a route in transit counts for its next host") {
    auto hosts = hosts_holding({4, 0});
    hosts[0].standby.insert(hosts[0].movable.extract("0"));
    CHECK(transfers_among(hosts) == ">1 0>1 ");
}

TEST_CASE("routes stay with their holder") {
    auto hosts = hosts_holding({6, 0});
    SUBCASE("if they are pinned") { hosts[0].pinned.swap(hosts[0].movable); }
    SUBCASE("without a standby") { hosts[1].standby.clear(); }
    SUBCASE("while two hosts report one lease") { hosts[1].movable.insert("0"); }
    CHECK(transfers_among(hosts).empty());
}

TEST_CASE("a note is read back, and a foreign one is ignored") {
    const std::string text = hosts_holding({2, 1}).front().to_json();
    CHECK(mqb::host::host_note::from_json(text).value().to_json() == text);
    for (const char* foreign : {"", "[]", R"({"id":"a","movable":[1]})"}) CHECK(!mqb::host::host_note::from_json(foreign).has_value());
}
