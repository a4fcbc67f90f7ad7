#include "host/tools/try/template_notes.hpp"

#include <mqb/base/url.hpp>

#include <fmt/format.h>

namespace mqb::host {

namespace {

// Other options, and the variables in a destination, may hold credentials.
void note_destination(const std::string& path, const option_template& subject, const scrubber& secrets, try_report& report) {
    if (subject.text.source().find("${env:") != std::string::npos) return;
    for (step_record* const record : report.records_at(path)) {
        const auto rendered = render_option(subject, to_message(record->before).get());
        if (!rendered) continue;
        std::string text = secrets.clean(*rendered);
        if (base::has_scheme(text)) text = base::without_user_info(text.substr(0, text.find('?')));
        record->notes.push_back(fmt::format("{}: {}", subject.option, text));
    }
}

// The plugin decides what a missing value means in such an option.
void note_missing_values(const std::string& path, const option_template& subject, const scrubber& secrets, try_report& report) {
    std::string first_problem;
    std::size_t problems = 0;
    for (step_record* const record : report.records_at(path)) {
        const auto rendered = render_option(subject, to_message(record->before).get());
        if (rendered) continue;
        record->notes.push_back(secrets.clean(rendered.error().text));
        if (problems == 0) first_problem = record->notes.back();
        ++problems;
    }
    if (problems == 0) return;
    report.warnings.push_back(fmt::format("{}: the real endpoint may refuse {} of the messages: {}", path, problems, first_problem));
}

}  // namespace

void add_template_notes(const output_templates& templates, const scrubber& secrets, try_report& report) {
    for (const auto& [path, options] : templates) {
        for (const option_template& subject : options) {
            if (!subject.text.reads_message()) continue;
            if (subject.is_destination)
                note_destination(path, subject, secrets, report);
            else
                note_missing_values(path, subject, secrets, report);
            if (subject.option == "url_from") report.warnings.push_back(path + ": url_from is not checked against allowed_hosts here");
        }
    }
}

}  // namespace mqb::host
