// The native module of the Node package. A list of messages is one Buffer: for each message the sizes of its payload and its metadata
// block as 32-bit little-endian numbers, its id of 16 bytes, the payload and the block. The size of a tombstone's payload is 0xffffffff.
#include "bindings/common/metadata.hpp"
#include "bindings/common/session.hpp"

#include <node_api.h>

#include <array>
#include <cstring>
#include <stdexcept>

namespace {

using namespace mqb;

constexpr std::uint32_t no_payload = 0xffffffff;
constexpr std::size_t id_size = 16, head_size = 8 + id_size;

void check(napi_status status) {
    if (status != napi_ok) throw std::runtime_error("an argument has the wrong type");
}

std::string text_of(napi_env env, napi_value value) {
    std::size_t size = 0;
    check(napi_get_value_string_utf8(env, value, nullptr, 0, &size));
    std::string text(size, '\0');
    check(napi_get_value_string_utf8(env, value, text.data(), size + 1, &size));
    return text;
}

std::string_view bytes_of(napi_env env, napi_value buffer) {
    void* data = nullptr;
    std::size_t size = 0;
    check(napi_get_buffer_info(env, buffer, &data, &size));
    return {static_cast<const char*>(data), size};
}

napi_value new_string(napi_env env, std::string_view text) {
    napi_value out = nullptr;
    check(napi_create_string_utf8(env, text.data(), text.size(), &out));
    return out;
}

napi_value new_buffer(napi_env env, std::string_view bytes) {
    napi_value out = nullptr;
    check(napi_create_buffer_copy(env, bytes.size(), bytes.data(), nullptr, &out));
    return out;
}

std::string packed(const std::vector<core::owned_message>& messages) {
    std::string out;
    const auto add_size = [&out](std::uint64_t size) {
        for (unsigned shift = 0; shift < 32; shift += 8) out += static_cast<char>(size >> shift);
    };
    for (const core::owned_message& one : messages) {
        const core::message& message = one.get();
        add_size(message.payload.is_null() ? no_payload : message.payload.size);
        add_size(message.metadata.size);
        out.append(bindings::id_of(message)).append(message.payload.text()).append(message.metadata.text());
    }
    return out;
}

std::vector<core::owned_message> unpacked(std::string_view bytes) {
    const auto take = [&bytes](std::size_t size) {
        if (size > bytes.size()) throw std::runtime_error("a list of messages is truncated");
        return std::exchange(bytes, bytes.substr(size)).substr(0, size);
    };
    const auto take_size = [&take] {
        std::uint32_t size = 0, shift = 0;
        for (const char byte : take(4)) size |= std::uint32_t{static_cast<unsigned char>(byte)} << std::exchange(shift, shift + 8);
        return size;
    };
    bindings::message_copier copier{bytes.size()};
    std::vector<core::owned_message> out;
    while (bytes.size() >= head_size) {
        const std::uint32_t payload_size = take_size(), metadata_size = take_size();
        const std::string_view id = take(id_size), payload = payload_size == no_payload ? std::string_view{} : take(payload_size);
        out.push_back(copier.copy(payload, take(metadata_size), id));
    }
    return out;
}

struct delivery {
    std::string header, messages;
};

// One for each JavaScript environment.
struct state {
    napi_threadsafe_function deliver = nullptr;
    std::unique_ptr<bindings::session> session;
};

state& state_of(napi_env env) {
    void* data = nullptr;
    check(napi_get_instance_data(env, &data));
    return *static_cast<state*>(data);
}

void call_receiver(napi_env env, napi_value receiver, void*, void* data) try {
    const std::unique_ptr<delivery> next{static_cast<delivery*>(data)};
    if (env == nullptr) return;
    const std::array arguments{new_string(env, next->header), new_buffer(env, next->messages)};
    napi_call_function(env, receiver, receiver, arguments.size(), arguments.data(), nullptr);
} catch (const std::exception& error) { napi_throw_error(env, nullptr, error.what()); }

using arguments = std::array<napi_value, 2>;

napi_value open_session(napi_env env, const arguments& given) {
    state& mine = state_of(env);
    if (mine.deliver == nullptr) {
        check(napi_create_threadsafe_function(env, given[1], nullptr, new_string(env, "mqbridge"), 0, 1, nullptr, nullptr, nullptr,
                                              call_receiver, &mine.deliver));
        check(napi_unref_threadsafe_function(env, mine.deliver));
        // Hooks run in reverse order, so the session ends before the function that it calls.
        check(napi_add_env_cleanup_hook(
            env, [](void* of) { static_cast<state*>(of)->session.reset(); }, &mine));
    }
    mine.session = std::make_unique<bindings::session>(
        text_of(env, given[0]), [deliver = mine.deliver](std::string header, const std::vector<core::owned_message>& messages) {
            auto next = std::make_unique<delivery>(delivery{std::move(header), packed(messages)});
            if (napi_call_threadsafe_function(deliver, next.get(), napi_tsfn_nonblocking) == napi_ok) (void)next.release();
        });
    return nullptr;
}

napi_value close_session(napi_env env, const arguments&) { return state_of(env).session.reset(), nullptr; }

napi_value send_packet(napi_env env, const arguments& given) {
    const state& mine = state_of(env);
    if (!mine.session) throw std::runtime_error("the application is exiting");
    return new_string(env, mine.session->send(text_of(env, given[0]), unpacked(bytes_of(env, given[1]))));
}

napi_value keep_alive(napi_env env, const arguments& given) {
    bool keeps = false;
    check(napi_get_value_bool(env, given[0], &keeps));
    check((keeps ? napi_ref_threadsafe_function : napi_unref_threadsafe_function)(env, state_of(env).deliver));
    return nullptr;
}

// Keys and values alternate in these arrays.
napi_value read_metadata(napi_env env, const arguments& given) {
    napi_value out = nullptr;
    check(napi_create_array(env, &out));
    std::uint32_t at = 0;
    for (const auto& [key, value] : bindings::metadata_entries(bytes_of(env, given[0])))
        for (const std::string* text : {&key, &value}) check(napi_set_element(env, out, at++, new_string(env, *text)));
    return out;
}

napi_value change_metadata(napi_env env, const arguments& given) {
    std::uint32_t size = 0;
    check(napi_get_array_length(env, given[1], &size));
    std::vector<std::pair<std::string, std::optional<std::string>>> changes;
    for (std::uint32_t at = 0; at + 1 < size; at += 2) {
        napi_value key = nullptr, value = nullptr;
        napi_valuetype type = napi_null;
        check(napi_get_element(env, given[1], at, &key));
        check(napi_get_element(env, given[1], at + 1, &value));
        check(napi_typeof(env, value, &type));
        changes.emplace_back(text_of(env, key), type == napi_null ? std::nullopt : std::optional{text_of(env, value)});
    }
    return new_buffer(env, bindings::edit_metadata(bytes_of(env, given[0]), changes));
}

napi_value make_id(napi_env env, const arguments& given) { return new_buffer(env, bindings::id_bytes(text_of(env, given[0]))); }

template <napi_value (*Function)(napi_env, const arguments&)>
napi_property_descriptor method(const char* name) {
    const napi_callback call = [](napi_env env, napi_callback_info info) -> napi_value {
        try {
            arguments given{};
            std::size_t count = given.size();
            check(napi_get_cb_info(env, info, &count, given.data(), nullptr, nullptr));
            return Function(env, given);
        } catch (const std::exception& error) { return napi_throw_error(env, nullptr, error.what()), nullptr; }
    };
    return {name, nullptr, call, nullptr, nullptr, nullptr, napi_default, nullptr};
}

}  // namespace

// NOLINTNEXTLINE: the macro expands to code of Node
NAPI_MODULE_INIT() {
    napi_set_instance_data(
        env, new state, [](napi_env, void* data, void*) { delete static_cast<state*>(data); }, nullptr);
    const std::array methods{
        method<open_session>("open"),    method<close_session>("close"),           method<send_packet>("send"),
        method<keep_alive>("keepAlive"), method<read_metadata>("metadataEntries"), method<change_metadata>("editMetadata"),
        method<make_id>("idBytes")};
    napi_define_properties(env, exports, methods.size(), methods.data());
    return exports;
}
