#include "checkpoint.hpp"

#include "extended_json.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/broker/values.hpp>

namespace mqb::mongodb {

namespace {

constexpr std::string_view bson_prefix = "bson:";

// Nothing if the checkpoint is in a file or in a store of the host.
std::optional<collection_url> cursor_collection_of(const config& settings) {
    const support::checkpoint_option& option = settings.checkpoint_store;
    if (support::is_host_store(option)) return {};
    const std::string text = option ? option->text : "mqb_cursors_" + settings.collection;
    const bool is_name_with_colon = text.starts_with("file:") && text.find('/') == text.npos && !text.ends_with(".json");
    if (option && !is_name_with_colon && support::checkpoint_path_unless_name(text)) return {};
    collection_url address;
    if (base::has_scheme(text)) {
        try {
            if (text.starts_with("mongodb")) address = collection_url::read(text);
        } catch (const sdk::failure& error) { throw sdk::bad_config("checkpoint_store: ", error.what()); }
        if (address.collection.empty())
            throw sdk::bad_config(
                "checkpoint_store: must be a collection name, file:///path, a store or mongodb://host/database/collection");
    } else {
        address.collection = text.substr(text.starts_with('/'));
    }
    const bool is_source = address.url.empty() && address.collection == settings.collection;
    if (settings.group && (!is_collection_name(address.collection) || is_source))
        throw sdk::bad_config("checkpoint_store: \"", address.collection,
                              "\" is not a valid collection name, or is the collection being read");
    return address;
}

// The `_id` under which mq-bridge saves the position of a capture.
std::string short_key_of(const config& settings) {
    std::string key = settings.collection;
    std::ranges::replace_if(
        key, [](char character) { return !base::is_alphanumeric(character); }, '_');
    return key + ':' + settings.group.value_or("");
}

// The document {_id, position, source, identity}. The last two may be missing.
// A document that mq-bridge has written keeps its `_id`. Until the first save, it has a checkpoint record of a bare token in `last_value`.
class cursor_document final : public support::checkpoint_storage {
public:
    cursor_document(sdk::host_ref host, const config& settings, const collection_url& address, std::string key, const client& source)
        : host_(host), collection_(address.collection), source_(settings.name()), short_key_(short_key_of(settings)),
          own_key_(std::move(key)), client_(&source) {
        if (address.url.empty()) return;
        broker::settings connection;
        connection.connect_timeout_ms = settings.connect_timeout_ms;
        client_ = &other_deployment_.emplace(pool::of(address.url, connection, false), address.database);
        client_->reach();
    }

    std::string location() const override { return "the collection " + collection_; }

    std::optional<std::string> load() const override {
        const document stored = find_stored();
        if (stored.is_empty()) return {};
        if (stored["last_value"].exists()) return sdk::join(R"({"token":)", record_in_last_value(stored).position, '}');
        if (!stored["position"].is(BSON_TYPE_DOCUMENT)) throw support::damaged_checkpoint("its field \"position\" is not a document");
        const support::checkpoint_source source{std::string(stored["source"].bytes()), std::string(stored["identity"].bytes())};
        return support::checkpoint_record{source, encode_position(document::copy_of(stored["position"]))}.text();
    }

    void save(const std::optional<std::string>& text) const override {
        if (!text) return remove();
        const document selector{{"_id", uses_short_key_ ? short_key_ : own_key_}};
        const auto record = support::checkpoint_record::parse(*text);
        const document stored{
            {"position", decode_position(record.position)}, {"source", record.source.name}, {"identity", record.source.identity}};
        const document update{{"q", selector}, {"u", stored}, {"upsert", true}};
        const bool is_new = !has_saved_ && client_->lacks_collection(collection_);
        client_->write({{"update", collection_}, {"updates", document::array({update})}});
        has_saved_ = true;
        if (is_new) host_.info("created the collection '", collection_, "' for the position");
    }

    void require_writable() const { client_->require_actions(collection_, {"find", "insert", "update"}); }

private:
    static support::checkpoint_record record_in_last_value(const document& stored) {
        return support::checkpoint_record::parse(std::string(stored["last_value"].bytes()));
    }

    document find(const std::string& key) const { return document::copy_of(client_->find(collection_, {{"_id", key}}).next()); }

    // The short key lacks the database, so its document can be that of another source.
    document find_under_short_key() const {
        document stored = find(short_key_);
        if (stored.is_empty()) return stored;
        const bool is_adopted = !stored["last_value"].exists();
        const std::string source = is_adopted ? std::string(stored["source"].bytes()) : record_in_last_value(stored).source.name;
        if (!source.ends_with(':' + source_)) return {};
        return stored;
    }

    document find_stored() const {
        document stored = find(own_key_);
        uses_short_key_ = false;
        if (!stored.is_empty()) return stored;
        stored = find_under_short_key();
        uses_short_key_ = !stored.is_empty();
        return stored;
    }

    void remove() const {
        if (!find_under_short_key().is_empty()) client_->delete_all(collection_, {{"_id", short_key_}});
        client_->delete_all(collection_, {{"_id", own_key_}});
        uses_short_key_ = false;
    }

    const sdk::host_ref host_;
    const std::string collection_, source_, short_key_, own_key_;
    std::optional<client> other_deployment_;
    const client* client_;
    mutable bool has_saved_ = false, uses_short_key_ = false;
};

// Compatible services have tokens of other forms, in which `_data` is not a string.
bool is_resume_token(value token) {
    if (!token["_data"].is(BSON_TYPE_UTF8)) return token["_data"].exists();
    const std::string_view hex = token["_data"].bytes();
    return !hex.empty() && std::ranges::all_of(hex, [](char digit) { return base::hex_value(digit) >= 0; });
}

void validate_position(const document& position, bool follows_changes) {
    const value token = position["token"], index = position["index"];
    if (!token.exists() && !index.exists()) throw sdk::rejected(R"(it has neither "token" nor "index")");
    if (token.exists() != follows_changes) throw sdk::rejected("it belongs to another consume mode");
    if (token.exists() && !is_resume_token(token)) throw sdk::rejected("\"token\" is not a resume token");
    if (index.exists() && !index.is(BSON_TYPE_INT32) && !index.is(BSON_TYPE_INT64)) throw sdk::rejected("\"index\" is not an integer");
}

}  // namespace

std::string encode_position(const document& position) {
    try {
        std::string json = json_of(position);
        if (!position["after"].exists() || decode_position(json) == position) return json;
    } catch (const sdk::failure&) {}
    std::string text(bson_prefix);
    sdk::append_base64(text, value(position.get()).bytes());
    return text;
}

document decode_position(std::string_view text) {
    if (!text.starts_with(bson_prefix)) return document::copy_of(parsed_json(text).object());
    std::string bytes;
    bson_t raw;
    if (!broker::decode_base64(text.substr(bson_prefix.size()), bytes) ||
        !bson_init_static(&raw, sdk::bytes_of(bytes).data(), bytes.size()))
        throw sdk::rejected("it is not BSON in base64");
    return document::copy_of(value(&raw));
}

void check_checkpoint_store(const config& settings) { static_cast<void>(cursor_collection_of(settings)); }

void require_writable_checkpoint(sdk::host_ref host, const config& settings, const client& source) {
    if (const auto address = cursor_collection_of(settings))
        cursor_document(host, settings, address.value(), "", source).require_writable();
}

support::checkpoint open_checkpoint(sdk::host_ref host, const support::checkpoint_context& context, const config& settings,
                                    const client& source) {
    const std::string key = settings.name() + ':' + *settings.group;
    support::checkpoint_source origin{"mongodb:" + settings.name()};
    const document server = source.read({{"isMaster", 1}});
    if (server["setName"].exists()) origin.identity = sdk::join("replica set ", server["setName"].bytes());
    const auto validate = [follows_changes = settings.reading() != mode::snapshot](const std::string& text) {
        validate_position(decode_position(text), follows_changes);
    };
    const std::optional<collection_url> address = cursor_collection_of(settings);
    if (!address) return {context, key, context.storage(settings.checkpoint_store, key), origin, validate};
    return {context, key, std::make_unique<cursor_document>(host, settings, *address, key, source), origin, validate};
}

}  // namespace mqb::mongodb
