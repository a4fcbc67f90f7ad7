#include "client/event_position.hpp"

#include "client/session.hpp"
#include "net/credential_names.hpp"
#include "net/headers.hpp"

#include <mqb/base/files.hpp>
#include <mqb/base/url.hpp>
#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/message_id.hpp>
#include <mqb/sdk/status.hpp>
#include <mqb/sdk/unique_fd.hpp>
#include <mqb/sdk/uuid.hpp>

#include <fcntl.h>
#include <unistd.h>

namespace mqb::http {

namespace {

[[noreturn]] void throw_file_error(std::string_view action, const std::filesystem::path& file) {
    throw sdk::retry_later("cannot ", action, " '", file.native(), "': ", std::generic_category().message(errno));
}

constexpr std::string_view source_label = "source ";

std::string hash_text(std::string_view text) { return sdk::uuid_text(sdk::id_from_text(text).data()); }

// The URL with a mask for each `${file:…}`, unless a file supplies part of the server's address.
std::string url_with_masked_files(const config& settings) {
    const sdk::json_value* const parts = settings.secret_files.find("/url");
    if (parts == nullptr) return configured_url(settings);
    std::string url;
    for (const sdk::json_value& part : parts->items) url += part.find("file") != nullptr ? net::masked_value : std::string_view(part.text);
    const std::size_t authority_end = base::split_url(url).origin.size();
    if (url.find(net::masked_value) < authority_end) return configured_url(settings);
    if (settings.path) url.replace(authority_end, url.find('?') - authority_end, net::absolute_path(*settings.path));
    return url;
}

std::string url_without_credentials(const config& settings) {
    std::string url = url_with_masked_files(settings);
    const base::url_parts parts = base::split_url(url);
    url.erase(parts.origin.size() - parts.authority.size(), parts.authority.find('@') + 1);  // saved identities end it at the first @
    const std::size_t mark = url.find('?');
    if (mark == std::string::npos) return url;
    return url.substr(0, mark + 1) + net::masked_query(url.substr(mark + 1));
}

}  // namespace

event_position::event_position(const sdk::context& context, const config& settings)
    : host_(context.host()), route_(context.route()), source_(sdk::join(source_label, hash_text(url_without_credentials(settings)))),
      whole_url_hash_(hash_text(configured_url(settings))) {
    if (settings.mode == input_mode::sse && !context.directory().empty())
        file_ = std::filesystem::path(context.directory()) / "last-event-id";
}

std::string event_position::load() const {
    const sdk::checkpoint_report report = inspect(file_);
    const bool has_older_form = report.position && !report.source.starts_with(source_label);
    if (report.problem.empty()) {
        if (has_older_form) store(*report.position);
        return report.position.value_or("");
    }
    if (!has_older_form) throw sdk::unusable_checkpoint(route_, report.problem);
    // The older form cannot tell another source from a replaced credential.
    sdk::broker::report_gap(
        host_,
        sdk::join(
            report.problem,
            " or credential and is not used, so events may be missed. To resume from it, stop the route and run `mqbridge checkpoint set ",
            route_, " ROUTE_FILE --to ", *report.position, '`'));
    return {};
}

sdk::checkpoint_reports event_position::handle(const sdk::checkpoint_request& request) const {
    if (file_.empty()) return {};
    if (request.action == sdk::checkpoint_action::set) {
        if (request.position.empty() || request.position.size() > 4096 || !net::is_header_value(request.position))
            throw sdk::rejected("the position is not valid: expected an event id of 1 to 4096 bytes without control characters");
        store(request.position);
    } else if (request.action == sdk::checkpoint_action::reset) {
        for (const std::filesystem::path& path : {first_file(), file_})
            if (::unlink(path.c_str()) != 0 && errno != ENOENT) throw_file_error("remove", path);
    }
    return {inspect(file_)};
}

sdk::checkpoint_report event_position::inspect(const std::filesystem::path& path) const {
    sdk::checkpoint_report report{"last-event-id", sdk::join("the file '", path.native(), '\'')};
    const sdk::unique_fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file && errno == ENOENT) return report;
    std::string text(8192, '\0');
    const ssize_t size = file ? ::read(file.get(), text.data(), text.size()) : -1;
    if (size < 0) throw_file_error("read", path);
    text.resize(static_cast<std::size_t>(size));

    const std::size_t source_size = text.starts_with(source_label) ? source_.size() : whole_url_hash_.size();
    const bool has_two_lines = text.find('\n') == source_size && text.find('\n', source_size + 1) == text.size() - 1;
    if (!has_two_lines) {
        report.problem = sdk::join("the event id in ", report.location, " is damaged");
        return report;
    }
    report.source = text.substr(0, source_size);
    report.position = text.substr(source_size + 1, text.size() - source_size - 2);
    if (report.source != source_ && report.source != whole_url_hash_)
        report.problem = sdk::join("the event id in ", report.location, " was saved for another URL");
    return report;
}

void event_position::store(std::string_view id) const {
    if (file_.empty()) return;
    write_id(file_, id);
    ::unlink(first_file().c_str());
}

std::string event_position::load_first() const {
    if (file_.empty()) return {};
    const sdk::checkpoint_report report = inspect(first_file());
    return report.problem.empty() ? report.position.value_or("") : std::string();
}

void event_position::store_first(std::string_view id) const {
    if (!file_.empty()) write_id(first_file(), id);
}

// An old id only causes duplicates, but an empty file would skip events, so the content is synced before the rename.
void event_position::write_id(const std::filesystem::path& path, std::string_view id) const {
    std::error_code ignored;
    std::filesystem::create_directories(path.parent_path(), ignored);
    errno = base::replace_file(path, sdk::join(source_, '\n', id, '\n'), {.mode = 0600});
    if (errno != 0) throw_file_error("write", path);
}

}  // namespace mqb::http
