#include "report.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <cstdio>
#include <iomanip>
#include <ostream>
#include <span>
#include <string_view>

namespace mqb::conformance {
namespace {
namespace json = boost::json;

std::string escaped(const std::string& text) {
    std::string out;
    for (char c : text) switch (c) {
            case '&': out += "&amp;"; break;
            case '<': out += "&lt;"; break;
            case '>': out += "&gt;"; break;
            case '"': out += "&quot;"; break;
            default: out += c;
        }
    return out;
}
bool bad(const result& r) { return r.found != verdict::pass && r.found != verdict::skip; }
std::string label(const result& r) { return r.factory.empty() ? r.name : r.factory + "/" + r.name; }
std::string remark_lines(const result& r) {
    std::string out;
    for (const std::string& text : r.said) out += "plugin: " + text + '\n';
    return out;
}
std::string claim_lines(const result& r) {
    std::string out;
    for (claim c : r.claims) {
        std::ranges::replace(c.guarantee, '_', ' ');
        out += "claim   " + r.factory + " " + c.side + ": " + c.guarantee + " (" + c.reason + ")\n";
    }
    return out;
}
// `later` follows the result with a claim. The next claim belongs to another configuration.
bool passed_after_claim(std::span<const result> later, std::string_view name) {
    for (const result& one : later) {
        if (one.name == "promises_pure") break;
        if (one.name == name) return one.found == verdict::pass;
    }
    return false;
}
void mark_if_unverified(claim& claimed, std::span<const result> later) {
    if (claimed.side != "consumer" || claimed.guarantee == "at_most_once") return;
    if (!passed_after_claim(later, "free_unsettled"))
        claimed.reason = "not verified, because free_unsettled has not passed; " + claimed.reason;
    else if (claimed.guarantee == "effectively_once" && !passed_after_claim(later, "stable_identity"))
        claimed.reason = "not verified, because stable_identity has not passed; " + claimed.reason;
}
}  // namespace

report::report(const options& o, std::ostream& to) : options_(o), to_(to) {}

void report::add(result r) {
    timeouts_ += r.found == verdict::timeout;
    if (options_.output == format::human) line(r);
    all_.push_back(std::move(r));
}

void report::line(const result& r) {
    to_ << std::left << std::setw(8) << name_of(r.found) << std::setw(40) << label(r);
    if (!r.reason.empty()) to_ << ' ' << r.reason;
    for (const std::string& text : r.said) to_ << "\n        plugin: " << text;
    if (!r.rule.empty()) to_ << "\n        rule: " << r.rule;
    if (!r.hint.empty()) to_ << "\n        hint: " << r.hint;
    to_ << '\n';
    for (const std::string& w : r.warnings) to_ << "        warning: " << w << '\n';
    if (options_.verbose && bad(r) && !r.output.empty()) to_ << "        output: " << r.output.substr(0, 4000) << '\n';
    to_.flush();
}

void report::write_json() {
    json::array cases, claims;
    for (const result& r : all_) {
        json::array warnings;
        for (const std::string& w : r.warnings) warnings.push_back(json::string(w));
        json::object o{{"case", r.name}, {"factory", r.factory}, {"result", name_of(r.found)}, {"reason", r.reason},
                       {"rule", r.rule}, {"seconds", r.seconds}, {"warnings", warnings}};
        if (bad(r)) o["output"] = r.output.substr(0, 4000);
        if (bad(r)) o["plugin_said"] = json::array(r.said.begin(), r.said.end());
        if (!r.hint.empty()) o["hint"] = r.hint;
        cases.push_back(o);
        for (const claim& c : r.claims)
            claims.push_back(json::object{{"factory", r.factory}, {"side", c.side}, {"guarantee", c.guarantee}, {"reason", c.reason}});
    }
    to_ << json::serialize(json::object{{"plugin", options_.plugin}, {"cases", cases}, {"claims", claims}}) << '\n';
}

void report::write_junit() {
    const auto count = [&](auto is) { return std::count_if(all_.begin(), all_.end(), is); };
    const auto failed = count([](const result& r) { return r.found == verdict::fail; });
    const auto skipped = count([](const result& r) { return r.found == verdict::skip; });
    const auto errors = count(bad) - failed;
    to_ << "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite name=\"conformance " << escaped(options_.plugin) << "\" tests=\""
        << all_.size() << "\" failures=\"" << failed << "\" errors=\"" << errors << "\" skipped=\"" << skipped << "\">\n";
    for (const result& r : all_) {
        to_ << "  <testcase classname=\"" << escaped(r.factory.empty() ? "library" : r.factory) << "\" name=\"" << escaped(r.name)
            << "\" time=\"" << r.seconds << "\">";
        if (r.found == verdict::skip) to_ << "<skipped message=\"" << escaped(r.reason) << "\"/>";
        if (r.found == verdict::fail)
            to_ << "<failure message=\"" << escaped(r.reason) << "\">"
                << escaped(remark_lines(r) + r.rule + (r.hint.empty() ? "" : "\nhint: " + r.hint)) << "</failure>";
        if (r.found == verdict::crash || r.found == verdict::timeout)
            to_ << "<error type=\"" << name_of(r.found) << "\" message=\"" << escaped(r.reason) << "\">"
                << escaped(remark_lines(r) + r.output.substr(0, 4000)) << "</error>";
        if (!r.claims.empty()) to_ << "<system-out>" << escaped(claim_lines(r)) << "</system-out>";
        to_ << "</testcase>\n";
    }
    to_ << "</testsuite>\n";
}

bool report::finish() {
    for (std::size_t i = 0; i < all_.size(); ++i)
        for (claim& claimed : all_[i].claims) mark_if_unverified(claimed, std::span<const result>(all_).subspan(i + 1));
    int n[5] = {};
    for (const result& r : all_) ++n[static_cast<int>(r.found)];
    if (options_.output == format::json) write_json();
    if (options_.output == format::junit) write_junit();
    if (options_.output == format::human) {
        for (const result& r : all_) to_ << claim_lines(r);
        for (verdict v : {verdict::pass, verdict::fail, verdict::crash, verdict::timeout, verdict::skip})
            to_ << (v == verdict::pass ? "" : ", ") << n[static_cast<int>(v)] << ' ' << name_of(v);
        to_ << '\n';
    }
    to_.flush();
    return std::none_of(all_.begin(), all_.end(), bad);
}

}  // namespace mqb::conformance
