#include "host/cli/admin/letter_queries.hpp"

#include "host/cli/admin/message_preview.hpp"
#include "host/cli/credential_mask.hpp"
#include "host/config/scalar.hpp"
#include "host/state/letter_json.hpp"

#include <fmt/format.h>
#include <boost/asio/post.hpp>
#include <boost/json/serialize.hpp>

#include <utility>

namespace mqb::host::admin {

void letter_queries::read_usage(std::function<void(const usage*)> then) {
    usage_waiters_.push_back(std::move(then));
    if (usage_waiters_.size() > 1) return;
    thread_.post([this] {
        auto archive = state::letter_archive::open(file_);
        core::result<usage> found = archive ? archive->usage_by_route() : core::result<usage>{archive.error()};
        boost::asio::post(control_, [this, found = std::move(found)] {
            for (const auto& waiter : std::exchange(usage_waiters_, {})) waiter(found ? &*found : nullptr);
        });
    });
}

void letter_queries::list(const std::string& route, std::int64_t after, requests::answer give) {
    constexpr std::uint32_t page_size = 50;
    state::letter_filter filter;
    filter.route = route;
    const auto query = [this, filter, after](state::letter_archive& archive) -> core::result<std::string> {
        const auto page = archive.list(filter, after, page_size + 1);
        if (!page) return page.error();
        std::vector<std::string> records;
        for (std::size_t i = 0; i < std::min<std::size_t>(page->size(), page_size); ++i)
            records.push_back(state::to_json(masked_letter((*page)[i]), [this](std::string_view text) { return clean_.clean(text); }));
        return fmt::format(R"({{"letters":[{}],"more":{}}})", fmt::join(records, ","), page->size() > page_size);
    };
    respond(query, std::move(give));
}

void letter_queries::show(std::int64_t id, requests::answer give) {
    constexpr std::size_t shown_bytes = 32 << 10;
    const auto query = [this, id](state::letter_archive& archive) -> core::result<std::string> {
        auto content = archive.content(id);
        if (!content) return content.error();
        if (!*content) return core::failure{core::status::rejected, fmt::format("there is no dead letter {}", id)};
        sampled_message message{(*content)->message_id, 0, std::move((*content)->payload), (*content)->metadata.substr(0, shown_bytes)};
        if (message.payload) {
            message.size = message.payload->size();
            message.payload->resize(std::min(message.payload->size(), shown_bytes + preview_margin));
        }
        return boost::json::serialize(preview_of(message, shown_bytes, clean_));
    };
    respond(query, std::move(give));
}

void letter_queries::respond(std::function<core::result<std::string>(state::letter_archive&)> query, requests::answer give) {
    thread_.post([this, query = std::move(query), give = std::move(give)]() mutable {
        auto archive = state::letter_archive::open(file_);
        const core::result<std::string> found = archive ? query(*archive) : core::result<std::string>{archive.error()};
        std::string text = found ? *found : "{\"error\":" + config::json_string(clean_.clean(found.error().text)) + '}';
        boost::asio::post(control_, [give = std::exchange(give, nullptr), text = std::move(text)] { give(text); });
    });
}

}  // namespace mqb::host::admin
