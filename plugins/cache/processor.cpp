#include "processor.hpp"

#include "payload/markers.hpp"
#include "result_types.hpp"
#include "stateful/duration.hpp"
#include "support/captured_delete.hpp"
#include "types/message_types.hpp"

#include <mqb/base/text.hpp>
#include <mqb/sdk/broker/headers.hpp>

#include <algorithm>
#include <cctype>
#include <utility>

namespace mqb::cache {

using sdk::status;
using stateful::store_request;

namespace {

// Released phrases that end the host's reason for not rendering a template. The C ABI reports that reason only as text.
constexpr std::string_view missing_value_phrase = "} has no value";
constexpr std::string_view missing_payload_phrase = "the message has no payload";

constexpr std::size_t max_key_bytes = 1024;
constexpr std::size_t max_slice_bytes = 4 << 20;
constexpr std::size_t max_retry_bytes = 64 << 20;
constexpr std::string_view found_key = "cache.found";

void append_json(std::string& output, const sdk::json_value& value) {
    switch (value.kind) {
        case sdk::json_kind::null: output += "null"; break;
        case sdk::json_kind::boolean: output += value.boolean ? "true" : "false"; break;
        case sdk::json_kind::number: output += value.text; break;
        case sdk::json_kind::text: sdk::append_json_text(output, value.text); break;
        case sdk::json_kind::array:
            output += '[';
            for (const sdk::json_value& element : value.items) {
                if (&element != value.items.data()) output += ',';
                append_json(output, element);
            }
            output += ']';
            break;
        case sdk::json_kind::object:
            output += '{';
            for (const sdk::json_member& member : value.members) {
                if (&member != value.members.data()) output += ',';
                sdk::append_json_text(output, member.name);
                output += ':';
                append_json(output, member.value);
            }
            output += '}';
            break;
    }
}

// Producers can give different messages the same id, so the payload is part of the identity.
std::string identity_of(const mqb_message& message) {
    return sdk::join(sdk::view(sdk::byte_view(message.id)), std::hash<std::string_view>{}(sdk::view(message.payload)));
}

std::size_t retry_cost(const std::optional<std::string>& value) {
    constexpr std::size_t entry_overhead = 160;
    return entry_overhead + (value ? value->size() : 0);
}

bool is_content_type_key(std::string_view key) {
    const auto fold = [](char letter) { return letter == '_' ? '-' : base::to_lower(letter); };
    return std::ranges::equal(key, std::string_view{"content-type"}, {}, fold);
}

bool is_tombstone(const mqb_message& message) { return sdk::broker::is_tombstone(sdk::message_view(&message)); }

bool is_captured_delete(const mqb_message& message) { return support::is_captured_delete(sdk::message_view(&message)); }

void mark_failed(item& current, std::string_view error) {
    current.result = verdict::fail;
    current.error = sdk::join("cache: ", error);
    current.get_key.clear();
    current.write.reset();
}

}  // namespace

mqb_message item::message() const {
    mqb_message changed = original;
    if (payload) changed.payload = sdk::borrowed(*payload);
    if (!metadata.empty()) changed.metadata = metadata.buffer();
    return changed;
}

processor::processor(const sdk::host_ref& host, mqb_store* store, config settings, std::function<void()> wake)
    : host_(host), config_(std::move(settings)), store_(store, std::move(wake)) {
    if (!config_.get || config_.get->default_value.is(sdk::json_kind::null)) return;
    const sdk::json_value& value = config_.get->default_value;
    default_json_.clear();
    append_json(default_json_, value);
    default_text_ = value.is(sdk::json_kind::text) ? value.text : default_json_;
}

std::string processor::render(std::string_view option, const sdk::name_field& field, const mqb_message& message) {
    if (!field.has_tokens()) return {field.data(), field.size()};
    if (!host_.render({field.number}, message, rendered_))
        throw sdk::rejected(option, ": ", host_.why_not_rendered({field.number}, message));
    return rendered_;
}

bool processor::applies(const operation_config& operation, const mqb_message& message) {
    if (!operation.when) return true;
    if (!operation.when->has_tokens()) return *operation.when == "true";
    const sdk::template_field condition{operation.when->number};
    if (host_.render(condition, message, rendered_)) {
        if (rendered_.empty() || rendered_ == "false") return false;
        if (rendered_ == "true") return true;
        throw sdk::rejected("when: the value is neither true nor false; write the whole condition in one token, such as ${expr:qty > 0}");
    }
    // The host adds a cause if the value is not merely missing, such as invalid JSON or an error in an expression.
    const std::string reason = host_.why_not_rendered(condition, message);
    if (reason.ends_with(missing_value_phrase)) return false;
    // A condition on fields cannot exclude a tombstone, whose key would otherwise keep its old value.
    if (message.payload.data == nullptr && reason.ends_with(missing_payload_phrase)) return true;
    throw sdk::rejected("when: ", reason);
}

// A captured delete has only the fields of its key, so `when` sees it as a tombstone.
bool processor::applies_set(mqb_message message) {
    if (config_.set->on_delete == delete_policy::remove && is_captured_delete(message)) message.payload = {};
    return applies(*config_.set, message);
}

std::string processor::key_of(const operation_config& operation, const mqb_message& message) {
    std::string key = render("key", operation.key ? *operation.key : *config_.key, message);
    if (key.empty() || key.size() > max_key_bytes)
        throw sdk::rejected("the key has ", key.size(), " bytes, but must have 1 to ", max_key_bytes);
    return key;
}

store_request processor::set_request(const mqb_message& message) {
    const set_config& set = *config_.set;
    if (is_tombstone(message)) return {MQB_DELETE, key_of(set, message)};
    if (set.on_delete == delete_policy::remove && is_captured_delete(message)) return {MQB_DELETE, key_of(set, message)};
    store_request request{MQB_PUT, key_of(set, message)};
    if (set.field) {
        request.value = json::field_at(json_.read(sdk::view(message.payload)), *set.field);
        if (request.value.empty()) throw sdk::rejected("set.field: ", *set.field, " is missing or null; skip such messages with `when`");
    } else if (set.value) {
        request.value = render("set.value", *set.value, message);
    } else {
        request.value = sdk::view(message.payload);
    }
    if (request.value.size() > stateful::max_value_bytes) throw sdk::rejected("the value to store exceeds 1 MiB");
    if (set.ttl) {
        const std::int64_t ttl_ms = stateful::parse_duration("set.ttl", render("set.ttl", *set.ttl, message), 1);
        request.expiry_ns = static_cast<std::uint64_t>(ttl_ms) * stateful::ns_per_ms;
    }
    return request;
}

void processor::plan(item& current) {
    mqb_message message = current.original;
    if (payload::is_marker(message)) {
        if (config_.get) current.metadata = payload::reshaped_metadata(message);
        return;
    }
    if (is_tombstone(message)) message.payload = {};  // it may have been empty with a marker
    if (config_.remove && applies(*config_.remove, message)) {
        current.write = store_request{MQB_DELETE, key_of(*config_.remove, message)};
        if (!config_.remove->forward) current.result = verdict::filter;
    } else if (config_.set && applies_set(message)) {
        current.write = set_request(message);
        if (!config_.set->forward) current.result = verdict::filter;
    }
    if (!config_.get || current.result != verdict::forward) return;
    if (message.payload.data == nullptr && config_.get->writes_field()) return;
    if (applies(*config_.get, message)) current.get_key = key_of(*config_.get, message);
}

void processor::begin(const mqb_list& messages, std::uint32_t first, std::uint32_t max_count) {
    items_.clear();
    items_.reserve(std::min(max_count, messages.count - first));
    reads_.clear();
    store_.requests.clear();
    std::size_t bytes = 0;
    for (std::uint32_t index = first; index < messages.count && items_.size() < max_count && bytes < max_slice_bytes; ++index) {
        item& current = items_.emplace_back();
        current.index = index;
        mqb_message_copy(&messages, index, &current.original);
        try {
            plan(current);
        } catch (const sdk::failure& error) { mark_failed(current, error.what()); }
        if (current.write) bytes += current.write->value.size();
        if (!current.get_key.empty() && reads_.try_emplace(current.get_key, reads_.size()).second)
            store_.requests.push_back({MQB_GET, current.get_key});
    }
    phase_ = phase::reading;
}

status processor::run(std::vector<item>& slice) {
    status result = store_.run();
    if (result == status::done && phase_ == phase::reading) {
        evaluate();
        phase_ = phase::writing;
        result = store_.run();
    }
    if (result != status::done) return result;
    slice = std::exchange(items_, {});
    phase_ = phase::idle;
    return result;
}

// Replaces the store's requests with the last write of each key. The slice ends early if its values need too much memory.
void processor::evaluate() {
    std::unordered_map<std::string_view, store_request*> writes;
    std::size_t count = 0;
    std::size_t bytes = 0;
    std::int64_t hits = 0;
    std::int64_t misses = 0;
    for (item& current : items_) {
        const store_request* source = nullptr;
        if (!current.get_key.empty()) {
            const auto written = writes.find(current.get_key);
            source = written != writes.end() ? written->second : &store_.requests[reads_.at(current.get_key)];
        }
        if (bytes >= max_slice_bytes || (source != nullptr && source->is_omitted)) break;
        ++count;
        if (source != nullptr && (source->verb == MQB_PUT || source->result == MQB_STORE_OK)) current.value = source->value;
        recall_retry(current);
        if (source != nullptr) {
            bytes += source->value.size();
            hits += current.value ? 1 : 0;
            misses += current.value ? 0 : 1;
            try {
                if (source->result == MQB_STORE_CONFLICT)
                    throw sdk::rejected("the key holds a value that is not a string of at most 1 MiB");
                insert_value(current);
            } catch (const sdk::failure& error) { mark_failed(current, error.what()); }
        }
        if (current.write && !current.is_retry) writes[current.write->key] = &*current.write;
    }
    store_.requests.clear();
    for (const auto& write : writes) store_.requests.push_back(std::move(*write.second));
    items_.resize(count);
    if (hits != 0) host_.count("cache.hits", hits);
    if (misses != 0) host_.count("cache.misses", misses);
}

std::string processor::as_json(const std::string& value) {
    const value_format format = config_.get->format;
    const base::scanned_json scanned = base::scan_json(value);
    if (format != value_format::text && scanned) return std::string(base::without_byte_order_mark(value));
    if (format == value_format::json) throw sdk::rejected("the stored value is not valid JSON: ", scanned.fault());
    if (!sdk::is_utf8(value)) throw sdk::rejected("the stored value is not UTF-8; read it with `into: $` or `into_metadata`");
    std::string json;
    sdk::append_json_text(json, value);
    return json;
}

void processor::insert_value(item& current) {
    const get_config& get = *config_.get;
    if (!current.value && get.on_miss == miss_policy::fail) {
        std::string error = "the store has no value for the key ";
        sdk::append_as_utf8(current.get_key, error);
        throw sdk::rejected(error);
    }
    if (!current.value && get.on_miss == miss_policy::filter) {
        current.result = verdict::filter;
        return;
    }
    const bool replaces = current.value || get.on_miss == miss_policy::use_default;
    const auto is_replaced = [&](std::string_view key) {
        if (replaces && get.into == "$" && is_content_type_key(key)) return true;
        if (replaces && get.into && key == types::metadata_key) return true;
        return key == found_key || (replaces && key == get.into_metadata);
    };
    current.metadata.append_without(sdk::metadata_view(current.original.metadata), is_replaced);
    current.metadata.flag(found_key, current.value.has_value());
    if (!replaces) return;
    const std::optional<std::string>& text = current.value ? current.value : default_text_;
    if (get.into_metadata && text)
        current.metadata.put_entry(sdk::is_utf8(*text) ? MQB_META_TEXT : MQB_META_BYTES, *get.into_metadata, *text);
    if (get.into == "$") {
        current.payload = text;
        const bool is_json = text && get.format != value_format::text && base::scan_json(text.value());
        for (const auto entry : sdk::metadata_view(current.original.metadata))
            if (is_json && is_content_type_key(entry.key())) current.metadata.text(entry.key(), "application/json");
    }
    if (!get.writes_field()) return;
    const std::string json = current.value ? as_json(*current.value) : default_json_;
    current.payload = json::with_field(json_.read(sdk::view(current.original.payload)), *get.into, json);
    if (!current.payload) throw sdk::rejected("get.into: cannot set ", *get.into, " inside a value that is not an object");
    const std::string_view notation = types::notation_in(sdk::metadata_view(current.original.metadata));
    const auto derive = [&](std::string_view incoming) { return types_after_get(incoming, *get.into); };
    if (!notation.empty()) current.metadata.text(types::metadata_key, *result_types_.get(notation, derive));
}

void processor::expect_retry(const item& failed) {
    if (!config_.set && !config_.remove) return;
    if (retry_bytes_ > max_retry_bytes) {  // entries stay behind if their messages were dead-lettered or went to another consumer
        host_.warn("cache: the values of retried messages exceed 64 MiB; those that still wait will repeat their operations");
        retries_.clear();
        retry_bytes_ = 0;
    }
    if (retries_.try_emplace(identity_of(failed.original), failed.value).second) retry_bytes_ += retry_cost(failed.value);
}

void processor::recall_retry(item& current) {
    if (retries_.empty()) return;
    auto retry = retries_.extract(identity_of(current.original));
    if (!retry) return;
    retry_bytes_ -= retry_cost(retry.mapped());
    current.value = std::move(retry.mapped());
    current.is_retry = true;
}

}  // namespace mqb::cache
