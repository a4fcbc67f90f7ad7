#include "lent_store.hpp"

#include "rules.hpp"
#include "verdict.hpp"

#include <mqb/sdk/store.hpp>

#include <list>
#include <map>
#include <string>
#include <utility>

namespace mqb::conformance {
namespace {

class lent_store : public mqb_store {
public:
    explicit lent_store(std::string path) : mqb_store{&functions}, path_(std::move(path)) {}

    mqb_child child() { return {0, 0, sdk::text_of(path_), static_cast<mqb_store*>(this)}; }

private:
    struct record {
        std::string value;
        std::uint64_t version = 0;
    };

    static mqb_status on_apply(mqb_store* self, mqb_apply* call) {
        for (std::uint32_t i = 0; i < call->entries.count; ++i) static_cast<lent_store*>(self)->apply(sdk::store_entry(*call, i));
        return MQB_OK;
    }
    static void on_cancel(mqb_store* /*self*/, std::uint64_t /*operation*/) {}
    static void on_free(mqb_store* /*self*/) { note(rules::lent, "a plugin called free of its nested store"); }

    void apply(const sdk::store_entry& entry) {
        if (entry.verb() == MQB_SCAN) return scan(entry);
        const auto found = records_.find(entry.key());
        const std::uint64_t version = found == records_.end() ? 0 : found->second.version;
        if (entry.verb() == MQB_GET) {
            if (version == 0) return entry.absent();
            entry.found(entry.key(), sdk::borrowed(found->second.value), version);
            return entry.ok(version);
        }
        if (!entry.is_admitted(version)) return;
        if (entry.verb() == MQB_RENEW) return entry.ok(version);
        if (entry.verb() == MQB_DELETE) {
            records_.erase(found);
            return entry.ok();
        }
        records_[std::string(entry.key())] = {.value = std::string(sdk::view(entry.value())), .version = ++last_version_};
        entry.ok(last_version_);
    }

    void scan(const sdk::store_entry& entry) const {
        const std::string_view after = sdk::view(entry.value());
        auto next = after < entry.key() ? records_.lower_bound(entry.key()) : records_.upper_bound(after);
        for (std::uint32_t left = entry.limit(); left > 0 && next != records_.end() && next->first.starts_with(entry.key()); --left, ++next)
            entry.found(next->first, sdk::borrowed(next->second.value), next->second.version);
        entry.ok();
    }

    static constexpr mqb_store_table functions{sizeof(mqb_store_table), 0, nullptr, on_apply, on_cancel, on_free};

    std::string path_;
    std::map<std::string, record, std::less<>> records_;
    std::uint64_t last_version_ = 0;
};

}  // namespace

void lend_stores(const boost::json::object& schema, const boost::json::object& config, recipe& target) {
    static std::list<lent_store> stores;  // they outlive every instance of the case
    const boost::json::value* const properties = schema.if_contains("properties");
    if (properties == nullptr || !properties->is_object()) return;
    for (const auto& [name, property] : properties->get_object())
        if (property.is_object() && property.get_object().contains("x-mqb-store") && config.contains(name))
            target.children.push_back(stores.emplace_back("/" + std::string(name)).child());
}

}  // namespace mqb::conformance
