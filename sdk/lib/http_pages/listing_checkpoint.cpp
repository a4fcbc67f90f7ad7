#include "http_pages/listing_checkpoint.hpp"

#include "http_pages/links.hpp"

#include <mqb/base/url.hpp>

namespace mqb::http_pages {

namespace {

// Only a fingerprint is stored, because a path or a body can contain a secret.
support::checkpoint_source source_of(const listing& plan) {
    std::string url = without_credentials(plan.masked_url, plan.masked_url);
    const base::url_parts parts = base::split_url(url);
    url.erase(parts.origin.size() - parts.authority.size(), parts.authority.find('@') + 1);  // saved identities end it at the first @
    std::string identity = sdk::join(url, '\n', plan.masked_body, '\n', static_cast<int>(plan.style()), plan.cursor.item.value_or(""));
    if (plan.cursor.page && plan.uses("{limit}")) identity += sdk::join('\n', plan.page_size.value());
    return {sdk::join("the listing ", fingerprint(identity))};
}

}  // namespace

std::optional<support::checkpoint> make_checkpoint(const sdk::context& context, const listing& plan) {
    if (!plan.promises().has(MQB_KEEPS_POSITION)) return std::nullopt;
    support::checkpoint_context checkpoints(context);
    if (checkpoints.store == nullptr) checkpoints.store = context.store_child(sdk::join('/', plan.block, "/checkpoint_store"));
    const std::string name = "http:" + plan.group.value_or(checkpoints.route);
    std::unique_ptr<support::checkpoint_storage> storage = checkpoints.storage(plan.checkpoint_store, name);
    if (!storage && plan.checkpoint_store) throw sdk::bad_config("checkpoint_store: must be a path, file:///PATH or a store");
    if (!storage) return std::nullopt;
    return support::checkpoint(checkpoints, name, std::move(storage), source_of(plan),
                               [&plan](const std::string& text) { plan.parse_position(text); });
}

}  // namespace mqb::http_pages
