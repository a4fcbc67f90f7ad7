#include "exporter.hpp"

#include <mqb/sdk/thread.hpp>

namespace mqb::otel {

namespace {

using namespace std::chrono_literals;

constexpr std::size_t parcel_bytes = 512 << 10, most_parcels = 16;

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
    : where_(std::move(where)), settings_(std::move(settings)), secrets_(settings_.secret_files) {
    client_.reset(curl_easy_init());
    if (!client_) throw sdk::retry_later("cannot initialise libcurl");
    set_target();
    CURL* const raw = client_.get();
#if LIBCURL_VERSION_NUM >= 0x075700
    curl_easy_setopt(raw, CURLOPT_CA_CACHE_TIMEOUT, 0L);  // each connection reads ca_file again
#endif
    if (!where_.ca_file.empty()) {
        curl_easy_setopt(raw, CURLOPT_CAINFO, where_.ca_file.c_str());
        curl_easy_setopt(raw, CURLOPT_CAPATH, nullptr);  // the system's authorities
    }
    curl_easy_setopt(raw, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(raw, CURLOPT_TIMEOUT, 10L);
    curl_easy_setopt(
        raw, CURLOPT_WRITEFUNCTION, +[](char*, std::size_t, std::size_t size, void*) { return size; });
    curl_easy_setopt(raw, CURLOPT_NOPROGRESS, 0L);
    curl_easy_setopt(raw, CURLOPT_XFERINFODATA, this);
    curl_easy_setopt(
        raw, CURLOPT_XFERINFOFUNCTION,
        +[](void* self, curl_off_t, curl_off_t, curl_off_t, curl_off_t) -> int { return static_cast<exporter*>(self)->stops_; });
}

void exporter::set_target() {
    headers_.reset(curl_slist_append(nullptr, "Content-Type: application/x-protobuf"));
    for (const auto& [name, text] : where_.headers)
        if (headers_) curl_slist_append(headers_.get(), (name + ": " + text).c_str());
    curl_easy_setopt(client_.get(), CURLOPT_URL, where_.url.c_str());
    curl_easy_setopt(client_.get(), CURLOPT_HTTPHEADER, headers_.get());
}

void exporter::refresh_secrets() {
    const auto adopt = [this](const config& candidate) { where_ = candidate.where(); };
    const auto warn = [this](std::string_view text) {
        const std::lock_guard lock(mutex_);
        trouble_.why = text;
    };
    if (secrets_.refresh(settings_, adopt, warn)) set_target();
}

exporter::~exporter() {
    {
        std::lock_guard lock(mutex_);
        stops_ = true;
    }
    changed_.notify_all();
    if (thread_.joinable()) thread_.join();
}

void exporter::add(const std::string& spans, std::int64_t count) {
    std::lock_guard lock(mutex_);
    if (!thread_.joinable()) thread_ = sdk::start_thread([this] { run(); });
    if (waiting_.empty() || waiting_.back().spans.size() >= parcel_bytes) {
        if (waiting_.size() >= most_parcels) return void(trouble_.dropped += count);
        waiting_.emplace_back();
        changed_.notify_all();
    }
    waiting_.back().spans += spans;
    waiting_.back().count += count;
}

void exporter::flush() {
    std::unique_lock lock(mutex_);
    hurries_ = true;
    changed_.notify_all();
    if (!changed_.wait_for(lock, 2s, [this] { return is_failing_ || (waiting_.empty() && !is_posting_); }))
        is_failing_ = true, trouble_.why = "the collector does not respond";
    hurries_ = false;
}

exporter::trouble exporter::take_trouble() {
    std::lock_guard lock(mutex_);
    return std::exchange(trouble_, {});
}

void exporter::run() {
    std::unique_lock lock(mutex_);
    for (auto pause = 500ms;;) {
        changed_.wait(lock, [this] { return stops_ || !waiting_.empty(); });
        changed_.wait_for(lock, pause, [this] { return stops_ || (!is_failing_ && (hurries_ || waiting_.size() > 1)); });
        if (stops_) return;
        parcel next = std::move(waiting_.front());
        waiting_.pop_front();
        is_posting_ = true;
        lock.unlock();
        const refusal said = post(next.spans);
        lock.lock();
        is_posting_ = false;
        if (!std::exchange(is_failing_, !said.why.empty()) && is_failing_) trouble_.why = said.why;
        if (is_failing_) said.may_pass ? waiting_.push_front(std::move(next)) : void(trouble_.dropped += next.count);
        pause = is_failing_ ? std::min(2 * pause, 16'000ms) : 500ms;
        changed_.notify_all();
    }
}

// "OTLP Specification", "Retryable Response Codes".
exporter::refusal exporter::post(const std::string& spans) {
    refresh_secrets();
    const std::string body = request_of(where_, spans);
    curl_easy_setopt(client_.get(), CURLOPT_POSTFIELDSIZE, static_cast<long>(body.size()));
    curl_easy_setopt(client_.get(), CURLOPT_POSTFIELDS, body.data());
    if (const CURLcode failed = curl_easy_perform(client_.get())) return {curl_easy_strerror(failed), true};
    long code = 0;
    curl_easy_getinfo(client_.get(), CURLINFO_RESPONSE_CODE, &code);
    const bool awaits_rotation = (code == 401 || code == 403) && !where_.secret_paths.empty();
    return code / 100 == 2 ? refusal{}
                           : refusal{sdk::join("the collector responded with HTTP status ", code),
                                     awaits_rotation || code == 429 || (code >= 502 && code <= 504)};
}

}  // namespace mqb::otel
