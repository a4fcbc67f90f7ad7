#include "stream_setup.hpp"

namespace mqb::nats {

namespace {

std::vector<std::string> subjects_of_new_stream(const config& options) {
    if (!options.stream_subjects.empty()) return options.stream_subjects;
    const std::string prefix = *options.stream + '.';
    std::vector<std::string> subjects = options.subject.names();
    const std::size_t covered = std::erase_if(subjects, [&](const std::string& subject) { return subject.starts_with(prefix); });
    if (covered != 0 || subjects.empty()) subjects.push_back(prefix + '>');
    return subjects;
}

// The name is probably misspelt if another stream has the endpoint's subject.
sdk::failure missing_stream_error(jetstream& server, const config& options, std::string_view reason) {
    const std::string problem = sdk::join("the stream \"", *options.stream, "\" does not exist, and ", reason);
    for (const std::string& subject : options.subject.names()) {
        const std::string owner = server.stream_of(subject);
        if (!owner.empty())
            return sdk::bad_config(problem, "; the stream \"", owner, "\" stores the subject \"", subject, "\", so set stream: ", owner);
    }
    for (const std::string& subject : subjects_of_new_stream(options)) {
        const std::string owner = server.stream_of(subject);
        if (!owner.empty())
            return sdk::bad_config(problem, "; the stream \"", owner, "\" stores subjects of \"", subject,
                                   "\", so correct stream or set stream_subjects");
    }
    return sdk::bad_config(problem, options.browse ? "; correct stream, or create the stream first" : "");
}

stream_info create_missing_stream(jetstream& server, sdk::host_ref host, const config& options) {
    if (options.browse) throw missing_stream_error(server, options, "browsing creates none");
    stream_info stream;
    try {
        stream = server.create_stream(subjects_of_new_stream(options));
    } catch (const sdk::failure& error) {
        if (error.answer != sdk::status::bad_config) throw;
        throw missing_stream_error(server, options, sdk::join("cannot be created: ", error.what()));
    }
    const std::string place = stream.domain.empty() ? "" : sdk::join(" in the JetStream domain \"", stream.domain, '"');
    if (stream.is_new)
        host.info("the stream \"", *options.stream, "\" does not exist", place, ", so it is created for ", listed(stream.subjects));
    return stream;
}

void check_retention(const config& options, const stream_info& stream) {
    if (stream.has_limits_retention) return;
    const std::string problem =
        sdk::join("the stream \"", *options.stream, "\" has ", stream.is_work_queue ? "work-queue" : "interest", " retention, so ");
    if (options.browse)
        throw sdk::bad_config(problem, "a consumer could remove its messages; use `mqbridge tap` on its route, or `nats stream get`");
    if (options.keeps_unmatched)
        throw sdk::bad_config(problem, "the filter would destroy the messages that do not match; to delete them, add --discard-unmatched");
}

void check_subjects(jetstream& server, const config& options, const stream_info& stream, bool reads) {
    const std::vector<std::string>& known = reads ? stream.stored_subjects : stream.subjects;
    for (const std::string& subject : options.subject.names()) {
        const auto matches = [&](const std::string& other) { return overlap(other, subject); };
        if (stream.has_sources || std::ranges::any_of(known, matches)) continue;
        if (reads && std::ranges::any_of(stream.subjects, matches) && server.has_messages_of(subject)) continue;
        throw sdk::bad_config("subject: \"", subject, "\" is not in the stream \"", *options.stream, "\", which ",
                              reads ? "stores " : "takes ", listed(known));
    }
}

}  // namespace

std::optional<stream_info> open_stream_of(jetstream& server, sdk::host_ref host, const config& options, std::uint32_t side) {
    jetstream::stream_search search = server.find_stream();
    if (search.is_refused) return {};
    stream_info stream = search.stream ? std::move(*search.stream) : create_missing_stream(server, host, options);
    check_retention(options, stream);
    check_subjects(server, options, stream, side == MQB_SIDE_CONSUMER);
    return stream;
}

}  // namespace mqb::nats
