#include "frames.hpp"

#include <mqb/sdk/metadata_text.hpp>
#include <mqb/sdk/utf8.hpp>

#include <msgpack.hpp>

#include <algorithm>
#include <bit>
#include <cstring>

namespace mqb::command {

namespace {

class request_writer {
public:
    request_writer(std::string_view operation, std::uint32_t other_keys) { map(other_keys + 1).text("op").text(operation); }

    request_writer& map(std::size_t size) {
        packer().pack_map(static_cast<std::uint32_t>(size));
        return *this;
    }
    void list(std::size_t size) { packer().pack_array(static_cast<std::uint32_t>(size)); }
    request_writer& text(std::string_view content) {
        packer().pack_str(static_cast<std::uint32_t>(content.size()));
        frame_.bytes += content;
        return *this;
    }
    void binary(std::string_view content) {
        packer().pack_bin(static_cast<std::uint32_t>(content.size()));
        frame_.bytes += content;
    }
    void reserve(std::size_t bytes) { frame_.bytes.reserve(frame_.bytes.size() + bytes); }
    void nil() { packer().pack_nil(); }
    // The library would write 1.0 as an integer.
    void real(double content) {
        frame_.bytes += '\xcb';
        for (int shift = 56; shift >= 0; shift -= 8) frame_.bytes += static_cast<char>(std::bit_cast<std::uint64_t>(content) >> shift);
    }
    template <class Scalar>
    void scalar(Scalar content) {
        packer().pack(content);
    }
    std::string finish() {
        const std::size_t size = frame_.bytes.size() - frame_prefix_bytes;
        for (std::size_t i = 0; i < frame_prefix_bytes; ++i) frame_.bytes[i] = static_cast<char>(size >> (24 - 8 * i));
        return std::move(frame_.bytes);
    }

private:
    struct buffer {
        void write(const char* data, std::size_t size) { bytes.append(data, size); }
        std::string bytes = std::string(frame_prefix_bytes, '\0');
    };
    msgpack::packer<buffer> packer() { return {frame_}; }

    buffer frame_;
};

void write_metadata_entry(request_writer& request, const sdk::metadata_entry& entry) {
    std::string repaired_key;
    if (!sdk::is_utf8(entry.key())) sdk::append_as_utf8(entry.key(), repaired_key);
    request.text(repaired_key.empty() ? entry.key() : std::string_view(repaired_key));
    if (entry.is_null()) return request.nil();
    if (const auto flag = entry.as_bool()) return request.scalar(*flag);
    if (const auto number = entry.as_int()) return request.scalar(*number);
    if (const auto real = entry.as_double()) return request.real(*real);
    if (entry.as_time())
        request.text(sdk::text_form(entry));
    else if ((entry.as_text() || entry.as_json()) && sdk::is_utf8(entry.value()))
        request.text(entry.value());
    else
        request.binary(entry.value());
}

void write_message(request_writer& request, sdk::message_view message) {
    const sdk::metadata_view metadata = message.metadata();
    request.map(metadata.empty() ? 2U : 3U);
    request.text("id").binary(sdk::view(sdk::byte_view(message.id())));
    request.text("payload");
    if (message.is_null())
        request.nil();
    else
        request.binary(message.text());
    if (metadata.empty()) return;
    std::size_t count = 0;
    for (auto at = metadata.begin(); at != metadata.end(); ++at) ++count;
    request.text("metadata").map(count);
    for (const sdk::metadata_entry entry : metadata) write_metadata_entry(request, entry);
}

// The library allocates by the counts that a frame claims, so they are checked in a pass of their own.
class frame_bounds : public msgpack::null_visitor {
public:
    bool start_array(std::uint32_t items) { return enter(items); }
    bool start_map(std::uint32_t pairs) {
        if (++maps_ > 131'072) throw malformed_frame("it has more than 131072 maps");
        return enter(std::uint64_t{2} * pairs);
    }
    bool end_array() {
        --depth_;
        return true;
    }
    bool end_map() { return end_array(); }

private:
    bool enter(std::uint64_t values) {
        values_ += values;
        if (values_ > 1'000'000) throw malformed_frame("it has more than a million values");
        if (++depth_ > 32) throw malformed_frame("it is nested too deeply");
        return true;
    }

    std::uint64_t values_ = 0;
    int maps_ = 0;
    int depth_ = 0;
};

// Far above any queue, and low enough that sums of it stay exact in JSON.
constexpr std::uint64_t max_lag = std::uint64_t{1} << 48;

using packed = msgpack::object;

packed of_type(const packed& value, msgpack::type::object_type type, std::string_view name) {
    if (value.type != type) throw malformed_frame(sdk::join(name, " has the wrong type"));
    return value;
}

std::string_view packed_bytes(const packed& value, std::string_view name) {
    if (value.type == msgpack::type::BIN) return {value.via.bin.ptr, value.via.bin.size};
    return {of_type(value, msgpack::type::STR, name).via.str.ptr, value.via.str.size};
}

std::span<const packed> packed_items(const packed& value, std::string_view name) {
    return {of_type(value, msgpack::type::ARRAY, name).via.array.ptr, value.via.array.size};
}

std::span<const msgpack::object_kv> packed_pairs(const packed& value, std::string_view name) {
    return {of_type(value, msgpack::type::MAP, name).via.map.ptr, value.via.map.size};
}

class packed_map {
public:
    packed_map(const packed& value, std::string_view name) : pairs_(packed_pairs(value, name)) {}

    const packed* find_even_nil(std::string_view key) const {
        for (const msgpack::object_kv& pair : pairs_)
            if (packed_bytes(pair.key, "a key") == key) return &pair.val;
        return nullptr;
    }
    const packed* find(std::string_view key) const {
        const packed* value = find_even_nil(key);
        return value && !value->is_nil() ? value : nullptr;
    }
    // Null if the value has another type.
    const packed* find_as(std::string_view key, msgpack::type::object_type type) const {
        const packed* value = find(key);
        return value && value->type == type ? value : nullptr;
    }
    bool flag(std::string_view key) const {
        const packed* value = find(key);
        return value && of_type(*value, msgpack::type::BOOLEAN, key).via.boolean;
    }
    std::span<const packed> items(std::string_view key) const {
        const packed* value = find(key);
        return value ? packed_items(*value, key) : std::span<const packed>();
    }
    // Empty only if there is no error.
    std::string error() const {
        const packed* value = find("error");
        if (!value) return {};
        std::string text;
        sdk::append_as_utf8(packed_bytes(*value, "error").substr(0, 4096), text);
        if (text.empty()) text = "the program gave no reason";
        return text;
    }
    result outcome() const {
        result found;
        found.error = error();
        if (!found.error.empty()) found.kind = flag("permanent") ? verdict::refused : verdict::again;
        if (found.kind == verdict::again && flag("unavailable")) found.origin = failure_origin::unknown;
        return found;
    }

private:
    std::span<const msgpack::object_kv> pairs_;
};

// A value that comes back as it was sent keeps its type, which the protocol may lack.
void add_string_entry(sdk::metadata_block& block, std::string_view key, const packed& value, sdk::metadata_view original) {
    const std::string_view bytes = packed_bytes(value, key);
    const auto before = original.get(key);
    if (before && before->type() >= MQB_META_TIME && (before->as_time() ? sdk::text_form(*before) == bytes : before->value() == bytes))
        block.entry(*before);
    else if (value.type == msgpack::type::STR && sdk::is_utf8(bytes))
        block.text(key, bytes);
    else
        block.raw_bytes(key, bytes);
}

// Returns what is wrong with the metadata. That fails only its message, because another child would send the same.
std::string read_metadata(const packed& map, sdk::metadata_view original, sdk::metadata_block& block) {
    const auto pairs = packed_pairs(map, "metadata");
    if (pairs.size() >= MQB_META_MAX_ENTRIES) return "the metadata has too many entries";
    for (const msgpack::object_kv& pair : pairs) {
        const std::string_view key = packed_bytes(pair.key, "a metadata key");
        if (key.empty() || key.size() > UINT16_MAX || key.find('\0') != std::string_view::npos || !sdk::is_utf8(key))
            return "a metadata key must have 1 to 65535 bytes of UTF-8, without U+0000";
        const packed& value = pair.val;
        switch (value.type) {
            case msgpack::type::NIL: block.null(key); break;
            case msgpack::type::BOOLEAN: block.flag(key, value.via.boolean); break;
            case msgpack::type::NEGATIVE_INTEGER: block.number(key, value.via.i64); break;
            case msgpack::type::POSITIVE_INTEGER:
                if (value.via.u64 > std::uint64_t{INT64_MAX})
                    block.text(key, std::to_string(value.via.u64));
                else
                    block.number(key, static_cast<std::int64_t>(value.via.u64));
                break;
            case msgpack::type::FLOAT32:
            case msgpack::type::FLOAT64: block.real(key, value.via.f64); break;
            case msgpack::type::STR:
            case msgpack::type::BIN:
                if (block.buffer().size + packed_bytes(value, key).size() > MQB_META_MAX_SIZE) return "the metadata exceeds 16 MiB";
                add_string_entry(block, key, value, original);
                break;
            default: return sdk::join("the metadata \"", key, "\" is a list, a map or an extension; send it as a string");
        }
    }
    return {};
}

sdk::message_id read_id(const packed& value) {
    const std::string_view bytes = packed_bytes(value, "id");
    sdk::message_id id{};
    if (bytes.empty()) return id;
    if (value.type == msgpack::type::BIN && bytes.size() == id.size()) {
        std::memcpy(id.data(), bytes.data(), id.size());
        return id;
    }
    id = sdk::id_from_text(bytes);
    // The host takes zero for a missing id, but a child may count from 0.
    return id == sdk::message_id{} ? sdk::id_from_text("mqb.zero") : id;
}

std::vector<record> read_records(std::span<const packed> items, sdk::metadata_view original) {
    std::vector<record> records;
    records.reserve(std::min<std::size_t>(items.size(), max_batch_messages));
    for (const packed& item : items) {
        const packed_map keys(item, "a message");
        const packed* content = keys.find_even_nil("payload");
        if (!content) throw malformed_frame("a message has no payload");
        record& made = records.emplace_back();
        if (!content->is_nil()) made.payload.emplace(packed_bytes(*content, "payload"));
        if (const packed* id = keys.find("id")) made.id = read_id(*id);
        if (const packed* metadata = keys.find("metadata")) made.error = read_metadata(*metadata, original, made.metadata.emplace());
        if (keys.find("error")) made.error = keys.error();
    }
    return records;
}

result read_result(const packed& item, const mqb_message& original) {
    if (item.is_nil()) return {};
    if (item.type == msgpack::type::ARRAY)
        return {verdict::replaced, {}, read_records(packed_items(item, "a result"), sdk::metadata_view(original.metadata))};
    result failure = packed_map(item, "a result").outcome();
    if (failure.error.empty()) throw malformed_frame("a result is a map without an error; use nil or a list of messages");
    return failure;
}

}  // namespace

std::string open_request(const launch& plan, std::string_view state_directory) {
    constexpr std::array<std::string_view, 3> role_names{"input", "output", "step"};
    const std::set<std::string> guarantees = plan.settings.guarantees_of(plan.part);
    request_writer request("open", 10);
    request.text("protocol").scalar(protocol_version);
    request.text("role").text(role_names.at(static_cast<std::size_t>(plan.part)));
    request.text("side").text(plan.is_on_output ? "output" : "input");
    request.text("config").text(plan.settings.child_options_json());
    request.text("route").text(plan.route);
    request.text("drain").scalar(plan.drains);
    request.text("state_dir").text(state_directory);
    request.text("max_frame_bytes").scalar(plan.settings.max_message_bytes);
    request.text("timeout_ms").scalar(plan.settings.request_timeout_ms);
    request.text("guarantees").list(guarantees.size());
    for (const std::string& name : guarantees) request.text(name);
    return request.finish();
}

std::string receive_request(std::uint32_t max_messages, std::uint64_t max_bytes, std::chrono::milliseconds wait, bool drains) {
    request_writer request("receive", 4);
    request.text("max_messages").scalar(max_messages);
    request.text("max_bytes").scalar(max_bytes);
    request.text("wait_ms").scalar(wait.count());
    request.text("drain").scalar(drains);
    return request.finish();
}

std::string ack_request(std::uint64_t batch, std::span<const std::uint32_t> rejected) {
    request_writer request("ack", rejected.empty() ? 1 : 2);
    request.text("batch").scalar(batch);
    if (!rejected.empty()) request.text("rejected").list(rejected.size());
    for (const std::uint32_t index : rejected) request.scalar(index);
    return request.finish();
}

std::string lag_request() { return request_writer("lag", 0).finish(); }

std::string batch_request(role part, std::span<const mqb_message> messages) {
    request_writer request(part == role::step ? "process" : "send", 1);
    request.text("messages").list(messages.size());
    constexpr std::size_t bytes_of_id_and_keys = 64;
    std::size_t expected_bytes = 0;
    for (const mqb_message& message : messages) expected_bytes += message.payload.size + message.metadata.size + bytes_of_id_and_keys;
    request.reserve(expected_bytes);
    for (const mqb_message& message : messages) write_message(request, sdk::message_view(&message));
    return request.finish();
}

reply parse_reply(std::string_view body, std::span<const mqb_message> sent) {
    frame_bounds bounds;
    std::size_t end = 0;
    if (!msgpack::parse(body.data(), body.size(), end, bounds) || end != body.size())
        throw malformed_frame("it is not one MessagePack value");
    const msgpack::unpack_reference_func without_copies = [](msgpack::type::object_type, std::size_t, void*) { return true; };
    const msgpack::object_handle root = msgpack::unpack(body.data(), body.size(), without_copies);
    const packed_map keys(root.get(), "the reply");

    reply parsed;
    parsed.outcome = keys.outcome();
    if (parsed.outcome.kind != verdict::done) return parsed;
    parsed.syncs = keys.flag("sync");
    if (const packed* version = keys.find("protocol"))
        parsed.protocol = of_type(*version, msgpack::type::POSITIVE_INTEGER, "protocol").via.u64;
    if (keys.items("guarantees").size() > 256) throw malformed_frame("it has too many guarantees");
    for (const packed& name : keys.items("guarantees")) parsed.guarantees.emplace(packed_bytes(name, "a guarantee"));
    // A child that is older than these keys may use them for something else, which the host must ignore.
    const packed* const rejects = keys.find_as("rejects", msgpack::type::BOOLEAN);
    parsed.rejects = rejects != nullptr && rejects->via.boolean;
    const packed* const reports_lag = keys.find_as("reports_lag", msgpack::type::BOOLEAN);
    parsed.reports_lag = reports_lag != nullptr && reports_lag->via.boolean;
    if (const packed* count = keys.find_as("lag", msgpack::type::POSITIVE_INTEGER)) parsed.lag = std::min(count->via.u64, max_lag);
    parsed.batch.records = read_records(keys.items("messages"), {});
    parsed.batch.is_end = keys.flag("end");
    if (!keys.find("results")) return parsed;
    const auto items = keys.items("results");
    if (items.size() != sent.size()) throw malformed_frame(sdk::join("it has ", items.size(), " results for ", sent.size(), " messages"));
    parsed.results.emplace().reserve(items.size());
    for (std::size_t i = 0; i < items.size(); ++i) parsed.results->push_back(read_result(items[i], sent[i]));
    return parsed;
}

}  // namespace mqb::command
