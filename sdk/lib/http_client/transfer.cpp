#include "http_client/transfer.hpp"

#include "http_client/plain_connection.hpp"

#include <mqb/base/text.hpp>
#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/broker/tls_advice.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>
#include <system_error>

namespace mqb::http_client {

namespace {

long number_info(CURL* handle, CURLINFO which) noexcept {
    long value = 0;
    curl_easy_getinfo(handle, which, &value);
    return value;
}

// HOST:PORT
std::string server_of(const std::string& url) {
    const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> parsed(curl_url(), curl_url_cleanup);
    if (!parsed || curl_url_set(parsed.get(), CURLUPART_URL, url.c_str(), 0) != CURLUE_OK) return "the server";
    const auto part = [&](CURLUPart kind) {
        char* text = nullptr;
        curl_url_get(parsed.get(), kind, &text, CURLU_DEFAULT_PORT);
        const std::unique_ptr<char, decltype(&curl_free)> owned(text, curl_free);
        return std::string(text != nullptr ? text : "");
    };
    return sdk::join(part(CURLUPART_HOST), ':', part(CURLUPART_PORT));
}

}  // namespace

bool transfer::on_data(std::string_view data) {
    response.body += data;
    return true;
}

void transfer::restart_limits() noexcept {
    deadline_ = clock::now() + request.timeout;
    received_ = 0;
}

void transfer::reset() noexcept {
    response = {};
    trial_head_.reset();
    forget_headers();
    decoder_.reset();
    is_paused_ = was_sent_earlier_ = false;
    restart_limits();
}

// A handle is reused, so every option that can differ between requests is set here.
void transfer::begin(CURL* handle) {
    const bool is_head = request.method == "HEAD", has_body = !is_head && request.method != "GET";
    const bool expects_continue = request.expects_continue && has_body && !request.body.empty();
    header_lines_ = expects_continue ? "Expect: 100-continue" : "Expect:";  // without a value, it removes a header that libcurl would add
    header_lines_ += '\0';
    for (const sdk::metadata_entry header : request.headers.view())
        header_lines_.append(header.key()).append(header.value().empty() ? ";" : ": ").append(header.value()).push_back('\0');
    header_list_.clear();
    for (std::size_t at = 0; at < header_lines_.size(); at = header_lines_.find('\0', at) + 1)
        header_list_.push_back({&header_lines_[at], nullptr});
    for (std::size_t i = 1; i < header_list_.size(); ++i) header_list_[i - 1].next = &header_list_[i];

    handle_ = handle;
    curl_requests_ = 0;
    curl_easy_setopt(handle, CURLOPT_URL, request.url.c_str());
    curl_easy_setopt(handle, CURLOPT_HTTPHEADER, header_list_.data());
    curl_easy_setopt(handle, CURLOPT_HTTPGET, 1L);
    curl_easy_setopt(handle, CURLOPT_CUSTOMREQUEST, has_body && request.method != "POST" ? request.method.c_str() : nullptr);
    if (is_head) curl_easy_setopt(handle, CURLOPT_NOBODY, 1L);
    if (has_body) {
        curl_easy_setopt(handle, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
        curl_easy_setopt(handle, CURLOPT_POSTFIELDS, request.body.empty() ? "" : request.body.data());
    }
    // After status 417, libcurl would repeat the request like a redirect, with the same header.
    curl_easy_setopt(handle, CURLOPT_MAXREDIRS, expects_continue ? 0L : -1L);
    // A paused HTTP/2 or compressed transfer would keep buffering inside libcurl.
    curl_easy_setopt(handle, CURLOPT_HTTP_VERSION,
                     long{request.is_stream || avoids_http2_ ? CURL_HTTP_VERSION_1_1 : CURL_HTTP_VERSION_2TLS});
    curl_easy_setopt(handle, CURLOPT_ACCEPT_ENCODING, request.is_stream ? nullptr : "gzip");
    curl_easy_setopt(handle, CURLOPT_HTTP_CONTENT_DECODING, request.is_stream ? 1L : 0L);
    curl_easy_setopt(handle, CURLOPT_CONNECT_ONLY, request.only_connects || opens_plain_connection_ ? 1L : 0L);
    curl_easy_setopt(handle, CURLOPT_FORBID_REUSE, 0L);
    curl_easy_setopt(handle, CURLOPT_PRIVATE, this);
    curl_easy_setopt(handle, CURLOPT_PREREQFUNCTION, note_request);
    curl_easy_setopt(handle, CURLOPT_PREREQDATA, this);
    curl_easy_setopt(handle, CURLOPT_HEADERFUNCTION, write_header);
    curl_easy_setopt(handle, CURLOPT_HEADERDATA, this);
    curl_easy_setopt(handle, CURLOPT_WRITEFUNCTION, write_body);
    curl_easy_setopt(handle, CURLOPT_WRITEDATA, this);
}

bool transfer::may_have_been_sent() const noexcept {
    curl_off_t sending_began = 0;
    curl_easy_getinfo(handle_, CURLINFO_PRETRANSFER_TIME_T, &sending_began);
    return was_sent_earlier_ || response.status != 0 || (sending_began > 0 && number_info(handle_, CURLINFO_REQUEST_SIZE) > 0);
}

bool transfer::suggests_reuse() const noexcept {
    if (connection_ != nullptr) return connection_->user() == nullptr;
    return response.status != 0 && number_info(handle_, CURLINFO_NUM_CONNECTS) == 0;
}

void transfer::check_body_end() {
    if (response.failure != fault::none || !decoder_ || decoder_->is_complete()) return;
    response.failure = fault::interrupted;
    response.error = "the response's compressed body lacks its end";
}

void transfer::end(CURLcode result) {
    if (result == CURLE_OK) check_body_end();
    response.was_repeated = was_sent_earlier_ && response.status != 0;
    decoder_.reset();
    if (handle_ == nullptr) {
        if (result != CURLE_OPERATION_TIMEDOUT) return;
        response.failure = fault::interrupted;
        response.error = sdk::join("no complete response within ", request.timeout.count(), " ms");
        response.is_overdue = true;
        return;
    }
    curl_off_t retry_after = 0;
    curl_easy_getinfo(handle_, CURLINFO_RETRY_AFTER, &retry_after);
    response.retry_after = std::chrono::seconds(std::clamp<curl_off_t>(retry_after, 0, 3600));
    // libcurl reports success if the connection ends inside the response's header.
    if (result == CURLE_OK && response.status == 0 && !request.only_connects) result = CURLE_RECV_ERROR;
    if (result == CURLE_OK || response.failure != fault::none) return;
    const bool was_sent = may_have_been_sent();
    response.failure = was_sent ? fault::interrupted : fault::not_connected;
    response.is_overdue = was_sent && result == CURLE_OPERATION_TIMEDOUT;
    response.has_certificate_error =
        result == CURLE_PEER_FAILED_VERIFICATION || sdk::broker::is_certificate_error(curl_easy_strerror(result));
    const auto system_error = static_cast<int>(number_info(handle_, CURLINFO_OS_ERRNO));
    response.error_names_server = result == CURLE_COULDNT_CONNECT && system_error != 0;
    if (result == CURLE_OPERATION_TIMEDOUT)
        response.error = was_sent ? sdk::join("no complete response within ", request.timeout.count(), " ms") : "the connection timed out";
    else if (response.error_names_server)
        response.error = sdk::join("cannot connect to ", server_of(request.url), ": ", std::generic_category().message(system_error));
    else if (result == CURLE_PEER_FAILED_VERIFICATION)
        response.error = "the server's certificate is not trusted, has expired or names another host; for a private authority, set ca_file";
    else if (result == CURLE_SSL_CONNECT_ERROR)
        response.error = "the TLS handshake failed" + sdk::broker::plain_port_advice("use http:// in the URL");
    else
        response.error = curl_easy_strerror(result);
}

void transfer::add_header(std::string_view line) {
    if (response.status != 0) return;  // a trailer
    if (trial_head_) trial_head_->append(line);
    unfold_header(line);
    if (line.find_first_not_of("\r\n") == std::string_view::npos) {
        const auto status = static_cast<int>(number_info(handle_, CURLINFO_RESPONSE_CODE));
        if (status < 200) return forget_headers();
        const long version = number_info(handle_, CURLINFO_HTTP_VERSION);
        response.status = status;
        response.version = version == CURL_HTTP_VERSION_2_0 ? "HTTP/2.0" : version == CURL_HTTP_VERSION_1_0 ? "HTTP/1.0" : "HTTP/1.1";
        if (version == CURL_HTTP_VERSION_2_0) trial_head_.reset();
        // An unused connection would block a server that serves one at a time.
        if (trial_head_) curl_easy_setopt(handle_, CURLOPT_FORBID_REUSE, 1L);
        received_ = 0;
    }
}

void transfer::forget_headers() noexcept {
    response.headers.clear();
    open_header_.clear();
    content_codings_.clear();
    transfer_codings_.clear();
}

void transfer::unfold_header(std::string_view line) {
    const bool is_continuation = line.starts_with(' ') || line.starts_with('\t');
    line = line.substr(0, line.find_last_not_of("\r\n \t") + 1);
    if (!is_continuation) {
        keep_header(open_header_);
        open_header_ = line;
    } else if (!line.empty()) {
        open_header_ += ' ';
        open_header_ += line.substr(line.find_first_not_of(" \t"));
    }
}

void transfer::keep_header(std::string_view line) {
    const std::size_t colon = line.find_first_of(": ");
    if (colon == 0 || colon > 1024 || line[colon] != ':') return;
    std::string name(line.substr(0, colon));
    std::ranges::transform(name, name.begin(), [](char letter) { return base::to_lower(letter); });
    const std::string_view value = line.substr(std::min(line.find_first_not_of(" \t", colon + 1), line.size()));
    if (name == "transfer-encoding" && value != "chunked" && !request.is_stream) transfer_codings_.append(value).push_back(',');
    if (name == "content-encoding" && !request.is_stream)
        content_codings_.append(value).push_back(',');
    else if (request.keeps_headers)
        response.headers.raw_bytes(name, value);
}

bool transfer::count_header(std::size_t bytes) {
    constexpr std::size_t least_per_header = 256;  // bounds their number too
    received_ += std::max(bytes, least_per_header);
    if (response.status != 0 || received_ <= max_response_header_bytes) return true;
    fail_with_large_header();
    return false;
}

void transfer::fail_with_large_header() {
    response.failure = fault::too_large;
    response.error = "the response has more than 1000 headers or 256 KiB of them";
}

void transfer::take_text(std::string_view text) {
    received_ += text.size();
    if (received_ > request.max_response_bytes)
        throw sdk::rejected("the response exceeds the limit of ", request.max_response_bytes, " bytes");
    is_paused_ = !on_data(text);
}

std::size_t transfer::take_body(std::string_view data) noexcept {
    try {
        const bool is_encoded = !data.empty() && (!content_codings_.empty() || !transfer_codings_.empty());
        if (is_encoded && !decoder_) decoder_.emplace(content_codings_ + transfer_codings_, request.max_response_bytes);
        if (decoder_)
            decoder_->read(data, [this](std::string_view text) { take_text(text); });
        else
            take_text(data);
        return is_paused_ ? CURL_WRITEFUNC_PAUSE : data.size();
    } catch (const undecodable_body& error) {
        response.failure = fault::interrupted;
        response.error = error.what();
    } catch (const std::exception& error) {
        response.failure = fault::too_large;
        response.error = error.what();
    }
    return 0;
}

// libcurl repeats a request by itself if a reused connection ends without a response, and only this callback reveals that.
int transfer::note_request(void* self, char* /*server_ip*/, char* /*local_ip*/, int /*server_port*/, int /*local_port*/) noexcept {
    auto& that = *static_cast<transfer*>(self);
    if (++that.curl_requests_ > 1) that.was_sent_earlier_ = true;
    return CURL_PREREQFUNC_OK;
}

std::size_t transfer::write_header(char* data, std::size_t /*one*/, std::size_t size, void* self) noexcept {
    auto& that = *static_cast<transfer*>(self);
    try {
        if (that.count_header(size)) return that.add_header({data, size}), size;
    } catch (const std::bad_alloc&) {}
    return 0;
}

std::size_t transfer::write_body(char* data, std::size_t /*one*/, std::size_t size, void* self) noexcept {
    return static_cast<transfer*>(self)->take_body({data, size});
}

}  // namespace mqb::http_client
