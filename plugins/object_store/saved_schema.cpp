#include "saved_schema.hpp"

#include "aws/service.hpp"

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
saved_schema::saved_schema(const sdk::context& context, const config& options, formats::format& format, std::string extension)
    : host_(context.host()), format_(format), has_one_directory_(!options.key_prefix.has_tokens()), extension_(std::move(extension)) {
    if (has_one_directory_) directory_ = std::string_view(options.key_prefix);
    if (!directory_.empty() && !directory_.ends_with('/')) directory_ += '/';
    key_ = sdk::join(directory_, "_mqbridge/", format.info().name, "-schema");
    if (!has_one_directory_) key_ += '-' + aws::sha256_hex(sdk::join(context.route(), '\n', context.path())).substr(0, 8);
}

void saved_schema::restore(bucket& store) {
    if (is_restored_ || !format_.info().is_plugin) return;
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

void saved_schema::load(bucket& store) {
    const std::optional<std::string> state = store.get(key_);
    if (!state) return learn(store);
    try {
        format_.load_state(*state);
    } catch (const formats::undecodable& error) {
        throw sdk::bad_config("the saved schema ", store.url_of(key_), " cannot be used: ", error.what(), "; restore or delete it");
    }
    saved_ = *state;
}

void saved_schema::learn(bucket& store) {
    if (!has_one_directory_ || !format_.can_learn()) return;
    const std::optional<object_info> object = newest_object(store);
    if (!object) return;
    const std::string url = store.url_of(object->key);
    const auto warn = [&](const std::exception& error) {
        host_.warn(sdk::join("new objects may have another schema than ", url, ", which cannot be read: ", error.what()));
    };
    sample_source source(store, *object);
    try {
        format_.learn(source, url);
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
            if (!path.ends_with(extension_) || !is_in_table(path)) continue;
            if (!newest || object.modified_ms >= newest->modified_ms) newest = object;
        }
    }
    return newest;
}

void saved_schema::save(bucket& store) {
    if (is_denied_) return;
    std::string state = format_.save_state();
    if (state.empty() || state == saved_) return;
    store.put(key_, std::make_shared<const std::string>(state));
    saved_ = std::move(state);
}

}  // namespace mqb::object_store
