#include "host/server/isolation/crash_report.hpp"

#include <doctest/doctest.h>

namespace mqb::host {

TEST_CASE("a crash report gives the cause without the route, and the location if it has one") {
    const std::string_view report = "mqbridge: SIGSEGV in plugin udp.send (route r) of libmqb_udp.so\nmqbridge: at offset 0x1f of udp\n";
    CHECK(parse_crash_report(report).cause == "SIGSEGV in plugin udp.send");
    CHECK(parse_crash_report(report).location == "at offset 0x1f of udp");
    CHECK(parse_crash_report("mqbridge: SIGABRT\n").cause == "SIGABRT");
    CHECK(parse_crash_report("mqbridge: SIGABRT\n").location.empty());
    CHECK(parse_crash_report("something else").cause.empty());
}

}  // namespace mqb::host
