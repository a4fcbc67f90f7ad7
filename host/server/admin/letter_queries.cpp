#include "host/server/admin/letter_queries.hpp"

#include "host/config/scalar.hpp"
#include "host/loading/sha256.hpp"
#include "host/server/admin/credential_mask.hpp"
#include "host/server/admin/message_preview.hpp"
#include "host/server/timers.hpp"
#include "host/server/tracing/trace_report.hpp"
#include "host/state/letter_json.hpp"
#include "host/state/replay_plan.hpp"

#include <fmt/format.h>
#include <boost/asio/post.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <utility>

namespace mqb::host::admin {

namespace {

constexpr std::size_t shown_bytes = 32 << 10;

// Saving a truncated or masked preview would change bytes that the user did not touch.
bool is_exact_preview(const boost::json::object& preview, const std::optional<std::string>& payload) {
    if (!payload) return true;
    const boost::json::value* const text = preview.if_contains("payload");
    return text != nullptr && std::string_view{text->as_string().c_str()} == *payload;
}

// Secrets are masked first, so that the hash cannot confirm a guess.
std::string payload_version(const std::optional<std::string>& payload, const scrubber& clean) {
    return payload ? loading::sha256_of(clean.clean(*payload)) : "null";
}

state::payload_check version_check(const std::string& version, const scrubber& clean) {
    if (version.empty()) return {};
    return [version, &clean](const std::optional<std::string>& payload) { return payload_version(payload, clean) == version; };
}

core::result<std::string> store_edit(state::letter_archive& archive, std::int64_t id, const std::optional<std::string>& payload,
                                     const state::payload_check& is_expected) {
    const auto stored = archive.edit(id, payload, is_expected);
    if (!stored) return stored.error();
    return std::string{"{}"};
}

}  // namespace

void letter_queries::read_usage(std::function<void(const usage*)> then) {
    usage_waiters_.push_back(std::move(then));
    if (usage_waiters_.size() > 1) return;
    if (location_.server) {
        call_after(usage_timer_, std::chrono::seconds{2}, [this] { report_usage(nullptr); });
    }
    if (std::exchange(is_reading_usage_, true)) return;
    thread_.post([this] {
        auto archive = location_.open();
        core::result<usage> found = archive ? archive->usage_by_route() : core::result<usage>{archive.error()};
        archive = core::failure{};  // on a full disk, it locks other connections out
        std::optional<std::vector<state::waiting_usage>> waiting;
        if (found)
            if (auto usages = state::waiting_archive{location_}.usage_by_route()) waiting = std::move(*usages);
        boost::asio::post(control_, [this, found = std::move(found), waiting = std::move(waiting)] {
            waiting_ = waiting;
            is_reading_usage_ = false;
            report_usage(found ? &*found : nullptr);
        });
    });
}

void letter_queries::report_usage(const usage* found) {
    usage_timer_.cancel();
    if (found == nullptr) waiting_.reset();
    for (const auto& waiter : std::exchange(usage_waiters_, {})) waiter(found);
}

void letter_queries::list(const letter_search& search, requests::answer give) {
    respond([this, search](state::letter_archive& archive) { return search_letters(archive, search, clean_); }, std::move(give));
}

void letter_queries::group(const letter_search& search, const std::string& error_part, requests::answer give) {
    respond([this, search, error_part](state::letter_archive& archive) { return group_letters(archive, search, error_part, clean_); },
            std::move(give));
}

void letter_queries::show(std::int64_t id, requests::answer give) {
    const auto query = [this, id](state::letter_archive& archive) -> core::result<std::string> {
        const auto record = archive.find(id);
        if (!record) return record.error();
        auto content = archive.content(id);
        if (!content) return content.error();
        if (!*record || !*content) return core::failure{core::status::rejected, fmt::format("there is no dead letter {}", id)};
        auto original = archive.original(id);
        if (!original) return original.error();

        state::letter_content& message = content->value();
        boost::json::object preview = preview_of(message, shown_bytes, clean_);
        preview["version"] = payload_version(message.payload, clean_);
        preview["editable"] = is_exact_preview(preview, message.payload);
        const auto clean = [this](std::string_view text) { return clean_.clean(text); };
        boost::json::parse_options lenient;
        lenient.allow_invalid_utf8 = true;
        preview["record"] = boost::json::parse(state::to_json(masked_letter(record->value()), clean), {}, lenient);
        if (*original != message.payload) {
            message.payload = std::move(*original);
            preview["original"] = preview_of(message, shown_bytes, clean_);
        }
        return boost::json::serialize(preview);
    };
    respond(query, std::move(give));
}

void letter_queries::edit(std::int64_t id, const std::string& payload, const std::string& version, requests::answer give) {
    const auto query = [id, payload, is_expected = version_check(version, clean_)](state::letter_archive& archive) {
        return store_edit(archive, id, payload, is_expected);
    };
    respond(query, std::move(give));
}

void letter_queries::restore(std::int64_t id, const std::string& version, requests::answer give) {
    const auto query = [id, is_expected = version_check(version, clean_)](state::letter_archive& archive) -> core::result<std::string> {
        const auto original = archive.original(id);
        if (!original) return original.error();
        return store_edit(archive, id, *original, is_expected);
    };
    respond(query, std::move(give));
}

void letter_queries::remove(const state::letter_filter& filter, requests::answer give) {
    const auto query = [filter](state::letter_archive& archive) -> core::result<std::string> {
        const auto count = archive.purge(filter);
        if (!count) return count.error();
        return fmt::format(R"({{"deleted":{}}})", *count);
    };
    respond(query, std::move(give));
}

void letter_queries::choose_replay_pass(const state::letter_filter& which, std::function<void(state::letter_filter)> then) {
    thread_.post([this, which, then = std::move(then)]() mutable {
        boost::asio::post(control_,
                          [then = std::exchange(then, nullptr), pass = state::first_replay_pass(location_, which)] { then(pass); });
    });
}

void letter_queries::trace(const std::string& value, const std::string& route, requests::answer give) {
    if (!trace_thread_) trace_thread_.emplace();
    trace_thread_->post([this, value, route, give = std::move(give)]() mutable {
        std::string text = trace_report(location_.file.parent_path(), value, route, clean_);
        boost::asio::post(control_, [give = std::exchange(give, nullptr), text = std::move(text)] { give(text); });
    });
}

void letter_queries::respond(std::function<core::result<std::string>(state::letter_archive&)> query, requests::answer give) {
    thread_.post([this, query = std::move(query), give = std::move(give)]() mutable {
        auto archive = location_.open();
        const core::result<std::string> found = archive ? query(*archive) : core::result<std::string>{archive.error()};
        std::string text = found ? *found : "{\"error\":" + config::json_string(clean_.clean(found.error().text)) + '}';
        boost::asio::post(control_, [give = std::exchange(give, nullptr), text = std::move(text)] { give(text); });
    });
}

}  // namespace mqb::host::admin
