#include "embedding/message.hpp"

#include "core/message_ids.hpp"
#include "core/metadata_edit.hpp"

#include <chrono>
#include <mutex>
#include <utility>

namespace mqb::embedding {

namespace {

void name(core::message& m) {
    static std::mutex mutex;
    static auto& ids = *new core::message_ids;
    std::lock_guard lock{mutex};
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    ids.start(static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::nanoseconds>(now).count()));
    ids.write(m.id);
}

core::message named(std::string_view payload) {
    core::message out;
    name(out);
    out.payload = {reinterpret_cast<const std::uint8_t*>(payload.data()), payload.size(), nullptr};
    static constexpr std::uint8_t nothing = 0;
    if (!out.payload.data) out.payload.data = &nothing;
    return out;
}

core::message without_payload() {
    core::message out;
    name(out);
    return out;
}

}  // namespace

message::message() : value_(without_payload()) {}
message::message(std::string_view payload) : value_(named(payload)) {}

std::string_view message::get(std::string_view key) const noexcept { return core::text_of(value_.get().metadata, key); }

bool message::set(std::string_view key, std::string_view text) {
    if (key.empty()) return false;
    static constexpr char nothing = 0;
    const core::text_edit edit{key, text.data() ? text : std::string_view{&nothing, 0}};
    const core::counted_block block = core::edited(value_.get().metadata, {&edit, 1});
    if (!block.get().data) return false;
    core::message changed = value_.get();
    changed.metadata = block.get();
    value_ = core::owned_message{changed};
    return true;
}

}  // namespace mqb::embedding
