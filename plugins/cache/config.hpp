// The options of the cache middleware.
#pragma once

#include <mqb/sdk/option.hpp>

namespace mqb::cache {

enum class value_format { automatic, json, text };
enum class miss_policy { use_default, pass, filter, fail };

struct operation_config {
    std::optional<sdk::name_field> key;
    std::optional<sdk::name_field> when;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("key", &operation_config::key).not_empty().doc("A template for the key of this operation, instead of the step's `key`."),
            option("when", &operation_config::when)
                .warns(R"([{"matches":"*${*[!}]","text":"has text after its token; put the whole condition in ${expr:…}"},)"
                       R"({"matches":"[!$]*${*}","text":"has text before a token; put the whole condition in ${expr:…}"}])")
                .doc("The condition for this operation, such as `${expr:qty > 0}`. `true` applies the operation, `false` or no value skips "
                     "it, and any other value is an error."));
    }
};

struct get_config : operation_config {
    std::optional<std::string> into;
    std::optional<std::string> into_metadata;
    value_format format = value_format::automatic;
    miss_policy on_miss = miss_policy::use_default;
    sdk::json_value default_value;

    bool writes_field() const { return into && into != "$"; }

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
                   option("into", &get_config::into)
                       .doc("The payload field that receives the cached value, as a dotted path. `$` replaces the whole payload."),
                   option("into_metadata", &get_config::into_metadata).not_empty().doc("The metadata key that receives the cached value."),
                   option("as", &get_config::format)
                       .by_default("auto")
                       .value("auto", value_format::automatic)
                       .value("json", value_format::json)
                       .value("text", value_format::text)
                       .doc("How the cached value is written into a payload field. `auto` inserts valid JSON as it is, and other text as a "
                            "string."),
                   option("on_miss", &get_config::on_miss)
                       .by_default("default")
                       .value("default", miss_policy::use_default)
                       .value("pass", miss_policy::pass)
                       .value("filter", miss_policy::filter)
                       .value("fail", miss_policy::fail)
                       .doc("What happens if the key is not in the store. `default` uses the option `default`, `pass` keeps the message's "
                            "own value, `filter` removes the message, and `fail` applies the route's error policy."),
                   option("default", &get_config::default_value)
                       .doc("The value to use if the key is not in the store. If unset, a field becomes null, a metadata key is removed, "
                            "and a whole payload is kept.")) +
               operation_config::options();
    }
};

struct write_config : operation_config {
    bool forward = true;

    static constexpr auto options() {
        return sdk::options(sdk::option("forward", &write_config::forward)
                                .by_default(true)
                                .doc("Whether the message continues after this operation. With `false`, it is acknowledged and counts as "
                                     "filtered.")) +
               operation_config::options();
    }
};

enum class delete_policy { remove, store };

struct set_config : write_config {
    std::optional<std::string> field;
    std::optional<sdk::name_field> value;
    std::optional<sdk::name_field> ttl;
    delete_policy on_delete = delete_policy::remove;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(option("field", &set_config::field)
                                .doc("The payload field to store as JSON, as a dotted path. Without `field` and `value`, the whole payload "
                                     "is stored."),
                            option("value", &set_config::value).doc("A template for the text to store."),
                            option("ttl", &set_config::ttl)
                                .doc("The time until the key expires, such as `500ms`, `90s`, `5m`, `1h` or `7d`. It may be a template. By "
                                     "default the key does not expire."),
                            option("on_delete", &set_config::on_delete)
                                .by_default("delete")
                                .value("delete", delete_policy::remove)
                                .value("store", delete_policy::store)
                                .doc("What `set` does with a delete from a database capture. `delete` removes the key, and `store` stores "
                                     "the delete like any other message.")) +
               write_config::options();
    }
};

struct config {
    sdk::child_field store;
    std::optional<sdk::name_field> key;
    std::optional<get_config> get;
    std::optional<set_config> set;
    std::optional<write_config> remove;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("store", &config::store)
                .required()
                .child_store()
                .warns(R"([{"default_table":"mqb_cache"}])")
                .doc("The store that holds the cached values: a directory path or a store URL. The table is `mqb_cache`, "
                     "unless the URL names another."),
            option("key", &config::key)
                .not_empty()
                .doc("A template for the key that each message gets, sets or deletes, such as `${payload:id}`."),
            option("get", &config::get).doc("Reads the key's value into the message."),
            option("set", &config::set).doc("Stores a value under the key."),
            option("delete", &config::remove).doc("Deletes the key from the store. A message that deletes its key is skipped by `set`."));
    }
    void check(std::uint32_t side) const;
};

}  // namespace mqb::cache
