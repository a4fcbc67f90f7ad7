#include "saved_schema.hpp"

#include "aws/service.hpp"

#include <mqb/sdk/broker/values.hpp>

namespace mqb::object_store {

namespace {

class sample_source final : public formats::byte_source {
public:
    sample_source(bucket& store, const object_info& object) : store_(store), object_(object) {}

    std::optional<std::uint64_t> size() override { return object_.size; }
    std::size_t read_at(std::uint64_t offset, std::span<char> buffer) override {
        if (offset >= object_.size) return 0;
        const std::size_t count = std::min<std::uint64_t>(buffer.size(), object_.size - offset);
        return store_.start_read(object_, offset, count)().copy(buffer.data(), count);
    }

private:
    bucket& store_;
    const object_info& object_;
};

// Any directory other than a date may belong to another table.
bool is_in_table(std::string_view path) {
    const std::size_t slash = path.find('/');
    return slash == std::string_view::npos || path.starts_with("year=") || path.find_first_not_of("0123456789") == slash;
}

}  // namespace

// Outputs with templated prefixes may write different tables below one url, so each has its own state.
saved_schema::saved_schema(const sdk::context& context, const config& options, object_writer& writer)
    : host_(context.host()), writer_(writer), has_one_directory_(!options.key_prefix.has_tokens()) {
    if (has_one_directory_) directory_ = std::string_view(options.key_prefix);
    if (!directory_.empty() && !directory_.ends_with('/')) directory_ += '/';
    key_ = sdk::join(directory_, "_mqbridge/", writer.format().info().name, "-schema");
    if (!has_one_directory_) key_ += '-' + aws::sha256_hex(sdk::join(context.route(), '\n', context.path())).substr(0, 8);
}

void saved_schema::restore(bucket& store) {
    if (is_restored_ || !writer_.format().info().is_plugin) return;
    try {
        load(store);
    } catch (const aws::service_error& error) {
        if (!error.is_access_denied()) throw;
        is_denied_ = true;
        host_.warn(
            sdk::join("an inferred schema may differ from that of earlier objects; declare the schema, or allow listing and reading: ",
                      error.what()));
    }
    is_restored_ = true;
}

std::string saved_schema::key_of(std::uint64_t version) const { return version == 0 ? key_ : sdk::join(key_, '.', version); }

std::uint64_t saved_schema::newest_version(bucket& store) const {
    std::uint64_t newest = 0;
    for (listing page{{}, false}; !page.is_complete;) {
        page = store.list(key_ + '.', "", page.continuation);
        for (const object_info& object : page.objects) {
            const std::string_view suffix = std::string_view(object.key).substr(key_.size() + 1);
            newest = std::max(newest, broker::number_in<std::uint64_t>(suffix).value_or(0));
        }
    }
    return newest;
}

void saved_schema::load(bucket& store) {
    const std::uint64_t version = newest_version(store);
    const std::optional<std::string> state = store.get(key_of(version));
    next_version_ = state ? version + 1 : version;
    if (!state) return learn(store);
    writer_.reset_format();
    try {
        writer_.format().load_state(*state);
    } catch (const formats::undecodable& error) {
        throw sdk::bad_config("the saved schema ", store.url_of(key_of(version)), " cannot be used: ", error.what(),
                              "; restore or delete it");
    }
    saved_ = *state;
}

void saved_schema::learn(bucket& store) {
    if (!has_one_directory_ || !writer_.format().can_learn()) return;
    const std::optional<object_info> object = newest_object(store);
    if (!object) return;
    const std::string url = store.url_of(object->key);
    const auto warn = [&](const std::exception& error) {
        host_.warn(sdk::join("new objects may have another schema than ", url, ", which cannot be read: ", error.what()));
    };
    sample_source source(store, *object);
    try {
        writer_.format().learn(source, url);
    } catch (const sdk::failure& error) {
        if (error.answer != sdk::status::rejected && error.answer != sdk::status::bad_config) throw;
        warn(error);
    } catch (const formats::undecodable& error) { warn(error); }
}

std::optional<object_info> saved_schema::newest_object(bucket& store) const {
    constexpr int max_pages = 20;
    std::optional<object_info> newest;
    listing page{{}, false};
    for (int count = 0; count < max_pages && !page.is_complete; ++count) {
        page = store.list(directory_, "", page.continuation);
        for (const object_info& object : page.objects) {
            const std::string_view path = std::string_view(object.key).substr(directory_.size());
            if (!path.ends_with(writer_.extension()) || !is_in_table(path)) continue;
            if (!newest || object.modified_ms >= newest->modified_ms) newest = object;
        }
    }
    return newest;
}

void saved_schema::save(bucket& store) {
    if (is_denied_) return;
    std::string state = writer_.format().save_state();
    if (state.empty() || state == saved_) return;
    const std::string key = key_of(next_version_);
    const bool is_created = !store.get(key) && store.create(key, std::make_shared<const std::string>(state));
    if (!is_created && store.get(key) != state) {
        is_restored_ = false;
        throw sdk::disconnected("another output has saved the schema ", store.url_of(key), ", so the messages are encoded again with it");
    }
    ++next_version_;
    saved_ = std::move(state);
}

}  // namespace mqb::object_store
