#include "saved_position.hpp"

#include "aws/signature.hpp"
#include "progress.hpp"

#include <mqb/base/url.hpp>

namespace mqb::object_store {

namespace {

class checkpoint_object final : public support::checkpoint_storage {
public:
    checkpoint_object(std::unique_ptr<bucket> store, std::string_view name)
        : bucket_(std::move(store)), key_(sdk::join("cursor-", aws::sha256_hex(name).substr(0, 32), ".json")) {}

    std::string location() const override { return bucket_->url_of(key_); }

    std::optional<std::string> load() const override {
        std::optional<std::string> text = bucket_->get(key_);
        if (text && text->empty()) throw support::damaged_checkpoint("the object is empty");
        return text;
    }

    // A removed checkpoint is a record without a position, so that no permission to delete is needed.
    void save(const std::optional<std::string>& text) const override {
        bucket_->put(key_, std::make_shared<const std::string>(text.value_or(support::checkpoint_record{}.text())));
    }

private:
    std::unique_ptr<bucket> bucket_;
    std::string key_;
};

}  // namespace

void refuse_missing_store() {
    throw sdk::bad_config("group: needs checkpoint_store, or a state directory such as that of `transfer --state-dir`");
}

support::checkpoint open_checkpoint(sdk::host_ref host, const support::checkpoint_context& context, const config& settings,
                                    aws::endpoint_state& state) {
    const std::string name = sdk::join(settings.url, ':', settings.group.value_or(""));
    std::unique_ptr<support::checkpoint_storage> storage = context.storage(settings.checkpoint_store, name);
    if (!storage && !settings.checkpoint_store) refuse_missing_store();
    if (!storage) {
        const location address("checkpoint_store", settings.checkpoint_store->text);
        storage = std::make_unique<checkpoint_object>(open_bucket(host, settings, address, state), name);
    }
    return {context, name, std::move(storage), {"object_store:" + settings.url}, progress::parse};
}

sdk::checkpoint_report handle_by_key(const support::checkpoint& checkpoint, sdk::checkpoint_request request) {
    if (request.action == sdk::checkpoint_action::set) {
        if (request.position.starts_with('/') || base::has_scheme(request.position))
            throw sdk::rejected("the position must be the key of an object, relative to url");
        const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(aws::wall_clock::now().time_since_epoch());
        request.position = progress::up_to(request.position, now.count()).serialize();
    }
    sdk::checkpoint_report report = checkpoint.handle(request);
    const bool is_usable = report.position && report.problem.empty();
    const std::string key = is_usable ? progress::parse(*report.position).last_key() : "";
    report.position = key.empty() ? std::nullopt : std::optional(key);
    return report;
}

}  // namespace mqb::object_store
