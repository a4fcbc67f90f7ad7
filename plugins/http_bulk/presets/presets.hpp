// Endpoints that are http_bulk with the requests of one server.
#pragma once

#include "config.hpp"

#include <mqb/sdk/context.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::http_bulk {

// Each preset adds `config expand() const`, which returns the configuration of http_bulk that it stands for.
struct preset_config : config {
    optional_text api_key, key;
    std::string collection;
    std::optional<sdk::json_value> checkpoint_store;
    std::optional<std::uint32_t> max_poll_interval_ms;
    std::uint32_t poll_interval_ms = 1000;

    static constexpr auto server_options() {
        return url_option() +
               sdk::options(
                   sdk::option("api_key", &preset_config::api_key).alias("token").not_empty().secret().doc("The server's API key."));
    }
    static constexpr auto collection_option() {
        return sdk::option("collection", &preset_config::collection)
            .required()
            .not_empty()
            .uri_path()
            .warns(R"([{"limit":true,"sides":["publisher"],"text":"the server merges messages with the same field `id`"}])")
            .doc("The name of the collection.");
    }
    // Only the surface reads it.
    static constexpr auto id_key_option() {
        return sdk::option("key", &preset_config::key)
            .value("id")
            .publisher_only()
            .doc("Declares that messages with the same field `id` replace each other. The server allows no other key.");
    }
    static constexpr auto input_options(std::string_view limit_rule) {
        using sdk::option;
        using self = preset_config;
        return sdk::options(group_option(), resume_option(),
                            option("checkpoint_store", &self::checkpoint_store)
                                .schema(R"("type":["string","object"],"x-mqb-checkpoint-store":["file"])")
                                .not_empty()
                                .consumer_only()
                                .warns(R"([{"prefix":"file:","local_state":"file","text":"the position is saved in a file"}])")
                                .doc("Where the position is saved: `file:///PATH` or a store. The default is the state directory."),
                            option("poll_interval", &self::poll_interval_ms)
                                .duration()
                                .by_default(1000)
                                .consumer_only()
                                .warns(limit_rule)  // an option with a default, so that the rule always applies
                                .doc("The time between the last page and the next poll."),
                            option("max_poll_interval", &self::max_poll_interval_ms)
                                .duration()
                                .consumer_only()
                                .doc("The longest polling interval. While polls find nothing, the interval doubles up to this value."));
    }

protected:
    // Without `key_header`, the API key is a bearer token.
    config connection(std::string_view name, const std::string& key_header) const;
    read_settings listing(std::string path, std::string items) const;
};

struct meilisearch_config : preset_config {
    std::string index;
    optional_text fields;

    static constexpr auto options() {
        using sdk::option;
        using self = meilisearch_config;
        return server_options() +
               sdk::options(
                   option("index", &self::index).required().not_empty().uri_path().doc("The name of the index."),
                   option("key", &self::key)
                       .not_empty()
                       .warns(
                           R"([{"limit":true,"unset":true,"sides":["publisher"],"text":"the server merges messages by the index's primary )"
                           R"(key, for which it infers a field such as `id`; set key to choose it"}])")
                       .doc("The field that identifies a document. Messages with the same value replace each other."),
                   option("fields", &self::fields).not_empty().consumer_only().doc("The fields to read, separated by commas.")) +
               input_options(meilisearch_limit) + shared_options();
    }
    config expand() const;
    void check(std::uint32_t side) const { expand().check(side); }
};

struct typesense_config : preset_config {
    static constexpr auto options() { return server_options() + sdk::options(collection_option(), id_key_option()) + shared_options(); }
    config expand() const;
    void check(std::uint32_t side) const { expand().check(side); }
};

struct qdrant_config : preset_config {
    bool wait = true;

    static constexpr auto options() {
        return server_options() +
               sdk::options(
                   collection_option(), id_key_option(),
                   sdk::option("wait", &qdrant_config::wait)
                       .by_default(true)
                       .publisher_only()
                       .warns(R"([{"is":"false","loss":true,"text":"a point that the server fails to apply counts as delivered"}])")
                       .doc("Counts a message as delivered only when the server has applied it.")) +
               input_options(http_pages::paging_limit) + shared_options();
    }
    config expand() const;
    void check(std::uint32_t side) const { expand().check(side); }
};

// The input or output of http_bulk, created from any preset.
template <class Endpoint>
class preset : public Endpoint {
public:
    preset(const sdk::context& context, const auto& options) : Endpoint(context, options.expand()) {}

    static sdk::promises promise(const auto& options) {
        const http_bulk::config expanded = options.expand();
        sdk::promises result = Endpoint::promise(expanded);
        if (!expanded.confirms_writes) result.unconfirmed();
        return result;
    }
};

}  // namespace mqb::http_bulk
