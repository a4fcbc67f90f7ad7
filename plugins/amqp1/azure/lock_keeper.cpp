#include "lock_keeper.hpp"

namespace mqb::amqp1 {

namespace {

// The delivery tag is a GUID, whose first three fields are little-endian.
pn_uuid_t lock_token(std::string_view tag) {
    pn_uuid_t token{};
    tag.copy(token.bytes, sizeof token.bytes);
    std::reverse(token.bytes, token.bytes + 4);
    std::reverse(token.bytes + 4, token.bytes + 6);
    std::reverse(token.bytes + 6, token.bytes + 8);
    return token;
}

// Halfway to the expiry. The bounds allow for a clock that differs from the server's.
broker::clock::time_point renewal_time(std::int64_t expiry_ms) {
    const auto now = std::chrono::time_point_cast<std::chrono::milliseconds>(std::chrono::system_clock::now());
    const std::int64_t now_ms = now.time_since_epoch().count();
    const std::int64_t delay_ms = expiry_ms > now_ms ? std::min<std::int64_t>((expiry_ms - now_ms) / 2, 10'000) : 1000;
    return broker::clock::now() + std::chrono::milliseconds(delay_ms);
}

}  // namespace

lock_keeper::lock_keeper(sdk::host_ref host, connection& transport, const receiver& source)
    : host_(host), node_(transport, source.address() + "/$management", "locks-" + broker::unique_name()), link_name_(source.name()) {}

void lock_keeper::add(pn_delivery_t* delivery, sdk::metadata_view metadata) {
    const auto annotation = metadata.get("amqp1.annotation.x-opt-locked-until");
    const auto expiry = annotation ? broker::time_of(*annotation) : std::nullopt;
    locks_[delivery] = {lock_token(view_of(pn_delivery_tag(delivery))), renewal_time(expiry ? expiry->seconds * 1000 : 0)};
}

bool lock_keeper::is_lost(pn_delivery_t* delivery) const { return locks_.at(delivery).is_lost; }

bool lock_keeper::remove(pn_delivery_t* delivery) {
    const auto entry = locks_.extract(delivery);
    return entry && !entry.mapped().is_lost;
}

void lock_keeper::renew_due() {
    constexpr std::size_t max_per_request = 100;
    if (!scanned_.is_due(std::chrono::milliseconds(100))) return;
    const auto now = broker::clock::now();
    std::vector<lock*> due;
    for (auto& [delivery, held] : locks_)
        if (!held.is_lost && held.renew_at <= now) due.push_back(&held);
    for (std::size_t first = 0; first < due.size(); first += max_per_request)
        renew(std::span(due).subspan(first, std::min(max_per_request, due.size() - first)));
}

// One lost lock fails the whole request, so halving finds it.
void lock_keeper::renew(std::span<lock* const> locks) {
    constexpr int gone = 410;
    const management_response response = request_renewal(locks);
    if (response.status == gone && locks.size() > 1) {
        renew(locks.first(locks.size() / 2));
        renew(locks.subspan(locks.size() / 2));
        return;
    }
    if (!response.is_success() && !std::exchange(has_warned_, true))
        host_.warn("cannot renew the lock of a message, so it may be delivered twice: " + response.text());
    if (response.status == gone) {
        locks.front()->is_lost = true;
        host_.count("locks_lost", 1);
        return;
    }
    pn_data_t* const body = response.body();
    const bool has_expirations = response.is_success() && find_entry(body, "expirations") && pn_data_enter(body);
    for (lock* const held : locks) {
        const bool has_expiry = has_expirations && pn_data_next(body);
        held->renew_at = renewal_time(has_expiry ? pn_data_get_timestamp(body) : 0);
    }
}

management_response lock_keeper::request_renewal(std::span<lock* const> locks) {
    const owned_message request = new_message();
    put_string_map(pn_message_properties(request.get()), {{"operation", "com.microsoft:renew-lock"}, {"associated-link-name", link_name_}});
    pn_data_t* const body = pn_message_body(request.get());
    enter_new_map(body);
    put_string(body, "lock-tokens");
    pn_data_put_array(body, false, PN_UUID);
    pn_data_enter(body);
    for (const lock* const held : locks) pn_data_put_uuid(body, held->token);
    return node_.call(request);
}

}  // namespace mqb::amqp1
