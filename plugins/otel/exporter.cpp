#include "exporter.hpp"

#include "partial_success.hpp"

namespace mqb::otel {

namespace {

using namespace std::chrono_literals;

constexpr std::size_t parcel_bytes = 512 << 10, most_parcels = 16;
constexpr std::chrono::milliseconds export_interval = 500ms, max_backoff = 16s;

// An ExportTraceServiceRequest; the numbers are those of opentelemetry-proto 1.x.
std::string request_of(const destination& where, const std::string& spans) {
    enum : protozero::pbf_tag_type { resource_spans = 1, resource = 1, attributes = 1, scope_spans = 2, scope = 1, name = 1 };
    std::string out, scoped;
    protozero::pbf_writer request(out), head(scoped);
    protozero::pbf_writer(head, scope).add_string(name, "mqbridge");
    protozero::pbf_writer all(request, resource_spans), about(all, resource);
    for (const auto& [key, text] : where.resource) add_attribute(about, attributes, key, text);
    about.commit();
    all.add_message(scope_spans, scoped + spans);
    all.commit();
    return out;
}

}  // namespace

void add_attribute(protozero::pbf_writer& to, protozero::pbf_tag_type field, std::string_view key, std::string_view text) {
    enum : protozero::pbf_tag_type { name = 1, value = 2, string_value = 1 };
    protozero::pbf_writer pair(to, field);
    pair.add_string(name, key.data(), key.size());
    protozero::pbf_writer(pair, value).add_string(string_value, text.data(), text.size());
}

std::shared_ptr<exporter> exporter::of(const destination& where, const config& settings) {
    static std::mutex mutex;
    static std::map<destination, std::weak_ptr<exporter>> all;
    std::lock_guard lock(mutex);
    std::shared_ptr<exporter> found = all[where].lock();
    if (!found) all[where] = found = std::make_shared<exporter>(where, settings);
    return found;
}

exporter::exporter(destination where, config settings)
    : where_(std::move(where)), settings_(std::move(settings)), secrets_(settings_.secret_files), backoff_(export_interval),
      client_(client_options()) {
    request.method = "POST";
    request.timeout = 10s;
    request.max_response_bytes = 4 << 20;
}

exporter::~exporter() { client_.close(); }

http_client::client_options exporter::client_options() {
    http_client::client_options options;
    if (!where_.ca_file.empty()) options.ca_file = where_.ca_file;
    options.connect_timeout = 10s;
    options.on_tick = [this](http_client::clock::time_point) { post_if_due(); };
    return options;
}

void exporter::add(const std::string& spans, std::int64_t count) {
    std::lock_guard lock(mutex_);
    client_.open();
    if (waiting_.empty()) next_post_ = std::max(next_post_, http_client::clock::now() + export_interval);
    if (waiting_.empty() || waiting_.back().spans.size() >= parcel_bytes) {
        if (waiting_.size() >= most_parcels) return void(trouble_.dropped += count);
        waiting_.emplace_back();
        client_.post([this] { post_if_due(); });
    }
    waiting_.back().spans += spans;
    waiting_.back().count += count;
}

void exporter::flush() {
    std::unique_lock lock(mutex_);
    hurries_ = true;
    if (!waiting_.empty()) client_.post([this] { post_if_due(); });
    if (!changed_.wait_for(lock, 2s, [this] { return is_failing_ || (waiting_.empty() && !posting_); }))
        is_failing_ = true, trouble_.why = "the collector does not respond";
    hurries_ = false;
}

exporter::trouble exporter::take_trouble() {
    std::lock_guard lock(mutex_);
    return std::exchange(trouble_, {});
}

void exporter::post_if_due() {
    std::unique_lock lock(mutex_);
    if (posting_ || waiting_.empty()) return;
    const bool is_urgent = !is_failing_ && (hurries_ || waiting_.size() > 1);
    if (!is_urgent && http_client::clock::now() < next_post_) return;
    const parcel& next = posting_.emplace(std::move(waiting_.front()));
    waiting_.pop_front();
    lock.unlock();
    try {
        prepare_request(next.spans);
        client_.start(*this);
    } catch (const std::exception& error) {
        response = {};
        response.error = error.what();
        on_done();
    }
}

void exporter::prepare_request(const std::string& spans) {
    const auto adopt = [this](const config& candidate) {
        std::vector<std::string> already_logged;
        where_ = candidate.where(already_logged);
    };
    const auto warn = [this](std::string_view text) {
        const std::lock_guard lock(mutex_);
        trouble_.why = text;
    };
    secrets_.refresh(settings_, adopt, warn);
    body_ = request_of(where_, spans);
    request.url = where_.url;
    request.body = body_;
    request.headers.clear();
    request.headers.text("Content-Type", "application/x-protobuf");
    for (const auto& [name, value] : where_.headers)
        if (!name.empty() && !value.empty()) request.headers.raw_bytes(name, value);
}

void exporter::on_done() {
    std::unique_lock lock(mutex_);
    parcel posted = std::exchange(posting_, std::nullopt).value();
    if (response.is_success())
        note_success(posted.count);
    else
        note_failure(std::move(posted));
    changed_.notify_all();
    lock.unlock();
    post_if_due();
}

// "OTLP Specification", "Partial Success": rejected spans must not be sent again.
void exporter::note_success(std::int64_t span_count) {
    is_failing_ = false;
    backoff_ = export_interval;
    next_post_ = http_client::clock::now() + export_interval;
    const partial_success result = read_partial_success(response.body);
    const std::int64_t rejected = std::min(result.rejected_spans, span_count);
    trouble_.dropped += rejected;
    if (rejected > 0 && !is_rejecting_)
        trouble_.why =
            sdk::join("the collector rejected ", rejected, " of ", span_count, result.message.empty() ? "" : ": ", result.message);
    is_rejecting_ = rejected > 0;
}

// "OTLP Specification", "Retryable Response Codes".
void exporter::note_failure(parcel failed) {
    const int status = response.status;
    if (!std::exchange(is_failing_, true))
        trouble_.why = status == 0 ? response.error : sdk::join("the collector responded with HTTP status ", status);
    const bool awaits_rotation = (status == 401 || status == 403) && !where_.secret_paths.empty();
    const bool is_unavailable = status == 0 || status == 429 || (status >= 502 && status <= 504);
    if (awaits_rotation || is_unavailable)
        waiting_.push_front(std::move(failed));
    else
        trouble_.dropped += failed.count;
    backoff_ = std::min(2 * backoff_, max_backoff);
    next_post_ = http_client::clock::now() + std::max<std::chrono::milliseconds>(backoff_, response.retry_after);
}

}  // namespace mqb::otel
