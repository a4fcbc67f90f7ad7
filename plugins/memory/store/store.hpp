// store: tables of keys in this process, by name. They live as long as the process.
#pragma once

#include <mqb/sdk/store.hpp>

namespace mqb::memory {

enum class full_policy { automatic, fail, evict };

struct store_config {
    std::string table;
    std::uint64_t max_keys = 0, max_bytes = 0;
    full_policy on_full = full_policy::automatic;

    [[nodiscard]] bool evicts() const { return on_full == full_policy::automatic ? table == "mqb_cache" : on_full == full_policy::evict; }

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("table", &store_config::table)
                .uri_path()
                .doc("The table name. Steps that use the same table share its keys. By default each route and purpose has its own."),
            option("max_keys", &store_config::max_keys).by_default(1'000'000).at_least(1).doc("The maximum number of keys."),
            option("max_bytes", &store_config::max_bytes)
                .size()
                .by_default(256 << 20)
                .at_least(1024)
                .doc("The maximum memory use in bytes."),
            option("on_full", &store_config::on_full)
                .by_default("auto")
                .value("auto", full_policy::automatic)
                .value("fail", full_policy::fail)
                .value("evict", full_policy::evict)
                .doc("What a new key does when the table is full. `fail` fails the route, and `evict` removes the oldest keys. `auto` "
                     "evicts only from `mqb_cache`, the default table of `cache`."));
    }
};

class key_table;

// Answers at once.
class store : public sdk::store {
public:
    store(const sdk::context& made, const store_config& with);
    void apply(sdk::apply_call& call);

private:
    key_table& table_;
    bool has_warned_ = false;
};

}  // namespace mqb::memory
