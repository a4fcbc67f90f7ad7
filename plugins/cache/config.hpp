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
                .doc("A condition such as `${expr:qty > 0}`. `true` applies the operation, `false` or no value skips it, and any other "
                     "value is an error."));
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
                       .doc("The payload field that receives the value, as a dotted path. `$` replaces the whole payload."),
                   option("into_metadata", &get_config::into_metadata).not_empty().doc("The metadata key that receives the value."),
                   option("as", &get_config::format)
                       .by_default("auto")
                       .value("auto", value_format::automatic)
                       .value("json", value_format::json)
                       .value("text", value_format::text)
                       .doc("How a field receives the value. `auto` inserts valid JSON as it is, and other text as a string."),
                   option("on_miss", &get_config::on_miss)
                       .by_default("default")
                       .value("default", miss_policy::use_default)
                       .value("pass", miss_policy::pass)
                       .value("filter", miss_policy::filter)
                       .value("fail", miss_policy::fail)
                       .doc("What happens if the key is absent. `default` uses the default, `pass` keeps the message's own value, `filter` "
                            "removes the message, and `fail` applies the route's error policy."),
                   option("default", &get_config::default_value)
                       .doc("The value for an absent key. If unset, a field becomes null, a metadata key is removed, and a whole payload "
                            "is kept.")) +
               operation_config::options();
    }
};

struct write_config : operation_config {
    bool forward = true;

    static constexpr auto options() {
        return sdk::options(sdk::option("forward", &write_config::forward)
                                .by_default(true)
                                .doc("Whether the message continues after this operation. If not, it counts as filtered.")) +
               operation_config::options();
    }
};

struct set_config : write_config {
    std::optional<std::string> field;
    std::optional<sdk::name_field> value;
    std::optional<sdk::name_field> ttl;
    std::optional<std::string> on_delete;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
                   option("field", &set_config::field)
                       .doc("The payload field to store as JSON, as a dotted path. Without `field` and `value`, the whole payload "
                            "is stored."),
                   option("value", &set_config::value).doc("A template for the text to store."),
                   option("ttl", &set_config::ttl)
                       .doc("The time until the key expires, such as `500ms`, `90s`, `5m`, `1h` or `7d`. It may be a template. By "
                            "default the key does not expire."),
                   option("on_delete", &set_config::on_delete)
                       .value("delete")
                       .value("store")
                       .doc("What a delete from a database capture does. By default it is stored like any message, with a warning.")) +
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
        constexpr std::string_view null_warning =
            R"([{"null":true,"text":"has no value, so the operation is not performed; write {} for its defaults"}])";
        return sdk::options(
            option("store", &config::store)
                .required()
                .child_store()
                .warns(R"([{"default_table":"mqb_cache"}])")
                .doc("The store: a directory path or a store URL. Its table is `mqb_cache` unless it sets another."),
            option("key", &config::key).not_empty().doc("A template for the key of a message."),
            option("get", &config::get).warns(null_warning).doc("Reads the key's value into the message."),
            option("set", &config::set).warns(null_warning).doc("Stores a value under the key."),
            option("delete", &config::remove).warns(null_warning).doc("Deletes the key. If it applies to a message, `set` does not."));
    }
    void check(std::uint32_t side) const;
};

}  // namespace mqb::cache
