#include "host/config/distinct_findings.hpp"

#include <algorithm>
#include <format>
#include <map>
#include <string>
#include <tuple>
#include <utility>

namespace mqb::config {

namespace {

// The last key of the path. It tells apart the findings at one place, such as two missing options, and is the same for each use.
std::string subject_of(const finding& one) {
    if (!one.route.empty() && one.path == joined("routes", one.route)) return {};
    const std::string key = one.path.substr(one.path.rfind('.') + 1);
    return key.substr(0, key.find('['));
}

std::string origin_note(const finding& one, std::size_t repetitions, const findings& found) {
    const std::string more = repetitions == 0 ? "" : std::format(", and {} more", repetitions);
    if (const position* const row = found.row_of(one.route))
        return std::format(" (in the route {} from {}{})", one.route, found.place_text(*row), more);
    if (one.how != severity::error) return {};
    if (!one.route.empty() && one.path.starts_with("endpoints.") && !one.text.contains(one.route))
        return std::format(" (in the route {}{})", one.route, more);
    return repetitions == 0 ? "" : std::format(" (and in {} more {})", repetitions, repetitions == 1 ? "use" : "uses");
}

}  // namespace

std::vector<finding> distinct_findings(const findings& found) {
    using site = std::tuple<std::string, position, severity, std::string>;
    std::map<site, std::size_t> by_subject;  // the indexes of `distinct`
    std::map<std::pair<site, std::string>, std::size_t> by_text;
    std::vector<finding> distinct;
    std::vector<std::size_t> repetitions;
    for (finding& one : found.sorted()) {
        if (one.code == finding_code::unused_endpoint && found.has_errors()) continue;  // its user may be the route with the error
        const site subject{one.file, one.at, one.how, subject_of(one)};
        const site place = one.how == severity::warning ? site{one.file, one.at, one.how, ""} : subject;
        const auto same_text = by_text.find({place, one.text});
        const auto same_subject = by_subject.find(subject);
        // Between the rows of one definition, the texts may differ by their values.
        const bool is_of_other_row =
            same_subject != by_subject.end() && found.row_of(one.route) != nullptr && distinct[same_subject->second].route != one.route;
        if (one.at.line != 0 && (same_text != by_text.end() || is_of_other_row)) {
            ++repetitions[same_text != by_text.end() ? same_text->second : same_subject->second];
            continue;
        }
        by_text.emplace(std::pair{place, one.text}, distinct.size());
        if (found.row_of(one.route) != nullptr) by_subject.emplace(subject, distinct.size());
        distinct.push_back(std::move(one));
        repetitions.push_back(0);
    }
    for (std::size_t i = 0; i < distinct.size(); ++i) {
        std::string& text = distinct[i].text;
        // A last clause that ends with a colon introduces the excerpt.
        const std::size_t end = text.ends_with(':') ? std::min(text.rfind(';'), text.size() - 1) : text.size();
        text.insert(end, origin_note(distinct[i], repetitions[i], found));
    }
    return distinct;
}

}  // namespace mqb::config
