// What `verify` has found, and how it prints that and its progress.
#pragma once

#include "host/runtime/scrubber.hpp"

#include <boost/json/value.hpp>

#include <chrono>
#include <string>
#include <vector>

namespace mqb::host {

inline constexpr int exit_different = 3;

struct verified_table {
    explicit verified_table(boost::json::value entry);

    boost::json::value report;  // its entry in the report of a comparison; if it is repaired, of the one before
    std::string outcome;        // equal, repaired, different or unknown
    std::string reason;
    boost::json::array saved;  // the tables with its saved rows

    [[nodiscard]] bool ends_equal() const { return outcome == "equal" || outcome == "repaired"; }
    // A member of the comparison's result.
    [[nodiscard]] std::uint64_t count(std::string_view key) const;
};

struct verified_mirror {
    std::string route;
    std::string load_route;  // of a pair
    std::vector<verified_table> tables;
    boost::json::array findings;
    std::string error;

    [[nodiscard]] int exit_code() const;
};

[[nodiscard]] std::string verification_text(const verified_mirror& mirror, const scrubber& clean);
[[nodiscard]] std::string verification_json(const verified_mirror& mirror, const scrubber& clean);

// One line on standard error, which a terminal shows in place. Elsewhere, a line follows every five seconds.
class verify_progress {
public:
    explicit verify_progress(std::string route) : route_(std::move(route)) {}
    ~verify_progress();

    [[nodiscard]] bool is_due() const;
    void show(const std::string& text);
    // Adds the rows that have been read of the report's tables.
    void show_tables(const std::string& text, const boost::json::value& report);

private:
    std::string route_;
    std::chrono::steady_clock::time_point last_shown_ = std::chrono::steady_clock::now();
};

}  // namespace mqb::host
