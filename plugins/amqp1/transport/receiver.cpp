#include "receiver.hpp"

namespace mqb::amqp1 {

namespace {

// Begins a map with one entry, whose described value the caller adds.
void begin_described_entry(pn_data_t* data, std::string_view key, std::uint64_t descriptor) {
    enter_new_map(data);
    put_symbol(data, key);
    pn_data_put_described(data);
    pn_data_enter(data);
    pn_data_put_ulong(data, descriptor);
}

}  // namespace

void receiver::request_temporary_queue() {
    constexpr std::uint64_t delete_on_close = 0x2b;
    pn_terminus_set_dynamic(node(), true);
    pn_terminus_set_expiry_policy(node(), PN_EXPIRE_WITH_LINK);
    put_symbols(pn_terminus_capabilities(node()), {"temporary-queue"});
    begin_described_entry(pn_terminus_properties(node()), "lifetime-policy", delete_on_close);
    pn_data_put_list(pn_terminus_properties(node()));
}

void receiver::request_selector(std::string_view expression) {
    constexpr std::uint64_t apache_selector_filter = 0x0000468C'00000004;
    begin_described_entry(pn_terminus_filter(node()), "jms-selector", apache_selector_filter);
    put_string(pn_terminus_filter(node()), expression);
}

std::string_view receiver::remote_selector() const {
    pn_data_t* const filters = pn_terminus_filter(remote_node());
    const bool has_selector = find_entry(filters, "jms-selector") || find_entry(filters, "apache.org:selector-filter:string");
    if (!has_selector || !pn_data_is_described(filters)) return {};
    pn_data_enter(filters);
    pn_data_next(filters);  // the descriptor
    return pn_data_next(filters) ? text_at(filters) : "";
}

void receiver::allow(std::size_t messages) {
    const int credit = pn_link_credit(raw());
    const int missing = static_cast<int>(messages) - credit;
    if (missing > 0 && missing >= credit / 4 && !pn_link_draining(raw())) pn_link_flow(raw(), missing);
}

void receiver::allow_frames(std::size_t frames) {
    pn_session_t* const owner = pn_link_session(raw());
    const std::size_t capacity = frames * connection::max_frame_size;
    if (capacity > pn_session_get_incoming_capacity(owner)) pn_session_set_incoming_capacity(owner, capacity);
}

std::optional<received_message> receiver::next() {
    while (pn_delivery_t* const delivery = pn_link_current(raw())) {
        if (pn_delivery_aborted(delivery)) {
            partial_.clear();
            pn_delivery_settle(delivery);
            continue;
        }
        if (const std::size_t size = pn_delivery_pending(delivery); size != 0) {
            partial_.resize(partial_.size() + size);
            pn_link_recv(raw(), partial_.data() + partial_.size() - size, size);
        }
        if (pn_delivery_partial(delivery)) break;
        pn_link_advance(raw());
        return received_message{delivery, std::exchange(partial_, {})};
    }
    return {};
}

}  // namespace mqb::amqp1
