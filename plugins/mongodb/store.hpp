// store: a collection as a store. A key is a document {_id, value, version, expires_at}; every time is the server's.
#pragma once

#include "client.hpp"

#include <mqb/sdk/blocking_store.hpp>

#include <random>

namespace mqb::mongodb {

struct store_config : broker::settings {
    std::string url, table;

    static constexpr auto options() {
        return sdk::options(
                   sdk::option("url", &store_config::url).required().uri_driver().doc("`mongodb://HOST/DATABASE[/COLLECTION][?…]`"),
                   sdk::option("table", &store_config::table)
                       .by_default("mqb_store")
                       .doc("The collection to use if the URL does not name one.")) +
               login_options() + connection_options();
    }
    // Both throw bad_config.
    collection_url place() const;
    void check(std::uint32_t) const { place(); }
};

// An apply is one bulk of writes, each with its condition as a filter, and one query for what their counts do not tell.
class store : public sdk::blocking_store {
public:
    store(const sdk::context& made, const store_config& with) : blocking_store(made), config_(with), place_(with.place()) {}

    void connect();
    void apply(sdk::apply_call& call);
    void disconnect() { server_.reset(); }

private:
    using entry_list = std::vector<sdk::store_entry>;
    void write(const entry_list& changes, entry_list& to_read);
    bool run_bulk(const entry_list& changes);
    void read(const entry_list& all);
    void scan(const sdk::store_entry& entry);
    cursor find(value ids, bool with_values, std::int64_t most);

    store_config config_;
    collection_url place_;
    std::optional<client> server_;
    std::mt19937_64 random_{std::uint64_t{std::random_device{}()} << 32 | std::random_device{}()};
    std::int64_t version_ = 0;  // of all that the present apply puts
};

}  // namespace mqb::mongodb
