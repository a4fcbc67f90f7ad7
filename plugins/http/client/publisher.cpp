#include "client/publisher.hpp"

#include "client/partial_response.hpp"
#include "client/response_relay.hpp"

namespace mqb::http {

namespace {

// As in mq-bridge, so that a caller can derive it before sending.
std::string stream_id_of(sdk::message_view request) {
    if (const auto id = request.metadata().get(keys::correlation_id); id && !id->is_null()) return sdk::text_form(*id);
    std::string hex = sdk::uuid_text(request.id().data());
    std::erase(hex, '-');
    return hex;
}

}  // namespace

// One request, from its start to the outcome of its messages.
class request_sink::delivery final : public http_sink::batch {
public:
    explicit delivery(request_sink& sink) : sink_(sink) {}
    ~delivery() override {
        if (claim_ && !response.is_success()) sink_.written_urls_.release(*claim_);
    }

private:
    using step = http_sink::step;
    enum class search_stage : std::uint8_t { unstarted, asks_witness, has_asked };

    bool needs_response() const noexcept {
        if (!wants_replies()) return false;
        return !sink_.session_.settings().reply_needs_address || !net::value_of(message(0).metadata(), sdk::broker::keys::reply_to).empty();
    }

    step encode() override {
        const std::uint32_t first = message(0).index();
        try {
            take(sink_.builder_->build(whole_send(), first, first + size(), request, body) - first);
        } catch (const sdk::failure& error) { throw sdk::rejected(error.what()); }
        for (const auto& [index, reason] : sink_.builder_->refusals()) reject(index - first, reason);
        if (!claim_url())
            return step::reject(
                "url: an earlier batch has the same URL, and this PUT would replace it. "
                "Use POST, or a template that gives each batch its own URL");
        if (const auto& listed = sink_.builder_->rendered_servers()) sink_.session_.servers().assign(*listed);
        if (sink_.schema_) sink_.schema_->save();
        request.is_stream = sink_.stream_target_ != nullptr;
        request.keeps_headers = needs_response() || request.is_stream;
        if (sink_.builder_->link_hosts()) return request_link();
        request.may_leave_curl = true;
        return step::send();
    }

    bool claim_url() {
        if (!sink_.session_.settings().joins_messages() || request.method != "PUT") return true;
        claim_ = sink_.written_urls_.try_claim(request.url);
        return claim_.has_value();
    }

    step request_link() {
        trusted_headers_ = std::move(request.headers);
        request.keeps_headers = true;
        return send_to(sink_.builder_->link_of(message(0)));
    }

    // Any header from the options or the metadata can be a credential.
    step send_to(allowed_url target) {
        request.url = std::move(target.text);
        is_anonymous = !target.is_trusted;
        request.headers.clear();
        for (const sdk::metadata_entry header : trusted_headers_->view()) {
            const std::string_view name = header.key();
            const bool is_public = name == "accept" || name == "content-encoding" || name == "content-type" || name == "user-agent";
            if (target.is_trusted || is_public) request.headers.entry(header);
        }
        return step::send();
    }

    bool is_redirected() const noexcept {
        const int status = response.status;
        const bool is_redirect = status == 301 || status == 302 || status == 303 || status == 307 || status == 308;
        return is_redirect && (request.method == "GET" || request.method == "HEAD") && response.headers.view().get("location");
    }

    step follow_redirect() try {
        constexpr int max_redirects = 10;
        if (++redirects_ > max_redirects) throw sdk::rejected("the server has redirected a request more than ", max_redirects, " times");
        return send_to(sink_.builder_->link_hosts()->of_redirect(request.url, net::value_of(response.headers.view(), "location")));
    } catch (const sdk::failure& error) { return step::reject(error.what()); }

    // The usual rules assume one server, whose failure holds back all messages.
    bool fails_alone() const noexcept {
        const config& settings = sink_.session_.settings();
        if (is_cancelled() || lacks_token()) return false;
        if (response.failure == http_client::fault::not_connected) return is_anonymous || !settings.wait_in_outage;
        return is_anonymous && !response.is_success() && (response.status == 0 || !settings.pass_through_status);
    }

    step fail_message() {
        const config& settings = sink_.session_.settings();
        const bool is_retryable = response.status == 0 || settings.is_retryable(response.status);
        if (!is_retryable || std::ranges::count(settings.reject_statuses, response.status) != 0)
            return step::reject(describe_failure(*this));
        if (response.status == 0 && response.failure != http_client::fault::not_connected) return step::incomplete();
        retry(0, describe_failure(*this));
        return step::confirm();
    }

    // As a lookup does, for which a missing resource is an everyday answer.
    bool asks_own_question() const noexcept { return wants_replies() && !trusted_headers_ && selects_target(); }

    // Any other message may ask the same question.
    bool is_repeatable() const noexcept { return request.method == "GET" && !request.is_stream && !selects_credentials(); }

    // A 404 can come from a proxy that has lost its backend. A GET may be repeated, so a URL that has worked can show at once that it
    // has not: also in an ordered route, and for the last message.
    // Returns nothing if the usual rules decide.
    std::optional<step> search_missing_resource() {
        const config& settings = sink_.session_.settings();
        const int status = response.status;
        const bool is_missing = status == 404 || status == 410;
        switch (search_) {
            case search_stage::unstarted:
                if (!asks_own_question() || sink_.has_callers_ || settings.pass_through_status) return std::nullopt;
                if (response.is_success() && is_repeatable()) sink_.found_url_ = request.url;
                if (!is_missing || settings.is_retryable(status) || std::ranges::contains(settings.reject_statuses, status))
                    return std::nullopt;
                if (!is_repeatable() || sink_.found_url_.empty() || sink_.found_url_ == request.url) return std::nullopt;
                own_url_ = std::exchange(request.url, sink_.found_url_);
                search_ = search_stage::asks_witness;
                return step::send();
            case search_stage::asks_witness:
                request.url = own_url_;
                suggests_outage = !response.is_success();
                search_ = search_stage::has_asked;
                return step::send();
            case search_stage::has_asked:
                if (is_missing && !suggests_outage) return step::reject(describe_failure(*this));
                break;
        }
        return std::nullopt;
    }

    step evaluate() override {
        if (auto next = search_missing_resource()) return std::move(*next);
        if (trusted_headers_ && is_redirected()) return follow_redirect();
        if (trusted_headers_ && fails_alone()) return fail_message();
        if (relay_ && !relay_->error().empty()) {
            const bool is_final = relay_->is_final() && !is_cancelled();
            return is_final ? step::reject(relay_->error()) : step::uncertain(relay_->error());
        }
        if (response.status == 0) return step::incomplete();
        if (!response.is_success() && !sink_.session_.settings().pass_through_status) return step::by_status();
        if (!needs_response() && admits_dropped_items(response.body)) sink_.report_partial_response();
        // A status proves that the server has the message, so a broken body matters only if it is needed.
        if (!needs_response()) return step::confirm();
        if (response.failure != http_client::fault::none) return step::incomplete();
        reply_with_response();
        return step::confirm();
    }

    bool selects_target() const noexcept override { return sink_.builder_->selects_target(message(0)); }
    bool selects_credentials() const noexcept override { return sink_.builder_->selects_credentials(message(0)); }

    bool on_data(std::string_view data) override {
        if (response.body.empty()) start_relay();
        if (relay_) {
            restart_limits();
            return relay_->on_data(data);
        }
        response.body += needs_response() ? data : data.substr(0, error_body_bytes - response.body.size());
        return true;
    }

    void on_result() override {
        if (response.body.empty()) start_relay();
        if (relay_) return relay_->finish();
        batch::on_result();
    }

    void on_cancel() override {
        if (relay_) relay_->cancel();
    }

    void start_relay() {
        if (relay_ || sink_.stream_target_ == nullptr || !response.is_success()) return;
        const std::optional<item_format> format = item_format_of(net::value_of(response.headers.view(), "content-type"));
        if (!format) return;
        const std::string id = stream_id_of(message(0));
        sdk::metadata_block metadata = stream_metadata(sink_.headers_.response_metadata(response, true).view(), id, name_of(*format));
        relay_ = std::make_unique<response_relay>(sink_.session_, *this, *sink_.stream_target_, *format, std::move(metadata),
                                                  [this] { batch::on_result(); });
        if (is_cancelled()) relay_->cancel();
    }

    void reply_with_response() {
        sdk::metadata_block metadata = sink_.headers_.response_metadata(response, false);
        if (relay_)
            net::add_value(metadata, keys::correlation_id, stream_id_of(message(0)));
        else if (const auto id = message(0).metadata().get(keys::correlation_id); id && !metadata.view().get(keys::correlation_id))
            metadata.entry(*id);
        reply(0, response.body, &metadata);
    }

    request_sink& sink_;
    std::unique_ptr<response_relay> relay_;
    std::optional<sdk::metadata_block> trusted_headers_;  // only with url_from: the headers for the server of `url`
    std::optional<written_urls::claim> claim_;
    int redirects_ = 0;
    search_stage search_ = search_stage::unstarted;
    std::string own_url_;  // while `request` asks for another
};

request_sink::request_sink(const sdk::context& context, session& client)
    : host_(context.host()), session_(client), format_(client.settings().open_format(context, MQB_SIDE_PUBLISHER)),
      headers_(host_, client.settings().keep_names), has_callers_(context.input_promises(MQB_RETURNS_FAILURES)) {
    if (format_ && format_->info().is_plugin) schema_.emplace(context, *format_);
    if (const sdk::child_field& target = client.settings().stream_response_to) stream_target_ = context.publisher_child(target.path);
}

void request_sink::report_partial_response() {
    host_.count("partial_responses", 1);
    if (std::exchange(has_reported_partial_response_, true)) return;
    host_.warn(
        "a response says that the server has dropped a part of the request, but its messages count as delivered; http_bulk can read "
        "a result for each item. Such responses are counted as partial_responses");
}

http_sink::policy request_sink::policy(const config& settings) {
    return {.concurrency = settings.concurrency.value_or(20),
            .responds = settings.returns_responses(),
            .max_concurrency = settings.concurrency.value_or(128),
            .starts_inline = !settings.format && !settings.stream_response_to};
}

std::unique_ptr<http_sink::batch> request_sink::make_batch() {
    if (!builder_ || builder_generation_ != session_.generation()) {
        builder_ = std::make_unique<request_builder>(host_, session_.current(), session_.secrets(), format_.get());
        builder_generation_ = session_.generation();
    }
    return std::make_unique<delivery>(*this);
}

}  // namespace mqb::http
