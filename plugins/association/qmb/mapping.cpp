// The header mapping of the MessageQ queue message bridge (docs/migrate/from-the-messageq-bridge.md). Only the fields that it names cross
// over.
#include "../mapping.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/sdk/broker/destination.hpp>

namespace mqb::association {

namespace {

constexpr std::string_view class_key = "messageq.class", type_key = "messageq.type", identity_key = "ibmmq.identity";
constexpr std::size_t ibmmq_id_size = 24, messageq_id_size = 32;
constexpr std::int64_t first_index_class = 32768, index_classes = 32768, mqmt_request = 1, mqmt_report = 4;

std::string id_text(std::string_view bytes) { return "ID:" + base::to_hex(bytes); }

// The 24 bytes of a CorrelId, which the ibmmq input gives as text or in the form of id_text.
std::string id_bytes(std::string_view text) {
    const bool has_id_form = text.starts_with("ID:") && text.size() == 3 + 2 * ibmmq_id_size;
    std::string bytes = (has_id_form ? base::from_hex(text.substr(3)) : std::nullopt).value_or(std::string(text));
    bytes.resize(ibmmq_id_size);
    return bytes;
}

void copy_entries(sdk::message_view from, std::initializer_list<std::string_view> names, sdk::metadata_block& to) {
    for (const std::string_view key : names)
        if (const auto entry = from.metadata().get(key)) to.entry(*entry);
}

// A service that returns the 24 bytes it was given means the whole JMSCorrelationID of the request.
void restore_jms_correlation_id(sdk::metadata_block& reply, sdk::metadata_view requester) {
    const std::string_view jms_id = text_at(requester, "mqb.src.reply.ibmmq.jms_correlation_id");
    if (jms_id.empty() || text_at(reply.view(), keys::correlation_id) != id_text(id_bytes(jms_id))) return;
    sdk::metadata_block restored;
    restored.append_without(reply.view(), [](std::string_view key) { return key == keys::correlation_id; });
    restored.text(keys::correlation_id, jms_id);
    reply = std::move(restored);
}

// What both directions share: the conversion of priority, persistence, correlation id and byte order.
class qmb_mapping : public mapping {
public:
    qmb_mapping(sdk::host_ref host, qmb::config with) : config_(std::move(with)), host_(host) {
        if (config_.priority_levels.empty()) config_.priority_levels = {0, 10, 20, 30, 40, 50, 60, 70, 80, 90};
    }

protected:
    // `origin` is a key that every message of the expected input has.
    static void require_mappable(sdk::message_view message, std::string_view origin) {
        if (!message.metadata().get(origin))
            throw sdk::rejected("the message has no ", origin, ": check that qmb.requesters matches the inputs of both routes");
        if (message.payload().size() > qmb::max_message_size)
            throw sdk::rejected(message.payload().size(), " bytes exceed the limit of the MessageQ bridge (", qmb::max_message_size, ')');
    }

    sdk::metadata_block for_ibmmq(sdk::message_view message, role kind, bool is_undefined = false) {
        sdk::metadata_block out;
        kind == role::request ? out.number("ibmmq.message_type", mqmt_request) : out.text(keys::role, name_of(kind));
        out.number("ibmmq.ccsid", config_.ccsid).text("ibmmq.application", "mqbridge");
        const std::int64_t priority = is_undefined ? 0 : number_at(message, keys::priority).value_or(0);
        const auto level = std::ranges::upper_bound(config_.priority_levels, priority) - config_.priority_levels.begin() - 1;
        if (priority > 0) out.number(keys::priority, config_.priorities == qmb::priority_range::two ? 1 : level);  // 0: the queue's default
        is_undefined ? void(out.flag(keys::persistent, false)) : copy_entries(message, {keys::persistent}, out);
        if (const std::string_view endian = text_at(message.metadata(), "messageq.endian"); !endian.empty())
            out.text("ibmmq.origin", endian == "big" ? "BEND" : "LEND");
        std::string id(text_at(message.metadata(), keys::correlation_id));
        if (id.empty()) return out;
        id.resize(messageq_id_size);
        const std::string_view rest = std::string_view(id).substr(ibmmq_id_size);
        if (rest.find_first_not_of('\0') != std::string_view::npos && rest.find_first_not_of(' ') != std::string_view::npos)
            notice("correlation_ids_truncated", has_truncated_, "a correlation id was truncated to its first 24 bytes");
        out.text(keys::correlation_id, id_text(id.substr(0, ibmmq_id_size)));
        return out;
    }

    sdk::metadata_block for_messageq(sdk::message_view message, std::int64_t message_class, std::int64_t type, bool is_undefined = false) {
        sdk::metadata_block out;
        out.number(class_key, message_class).number(type_key, type);
        const auto priority =
            static_cast<std::size_t>(std::clamp<std::int64_t>(is_undefined ? 0 : number_at(message, keys::priority).value_or(0), 0, 9));
        out.number(keys::priority, config_.priorities == qmb::priority_range::two ? int{priority != 0} : config_.priority_levels[priority]);
        is_undefined ? void(out.flag(keys::persistent, false)) : copy_entries(message, {keys::persistent}, out);
        std::string_view id = text_at(message.metadata(), "ibmmq.correl_id");  // set if it is unrelated to a JMSCorrelationID
        if (id.empty()) id = text_at(message.metadata(), keys::correlation_id);
        if (id.empty()) return out;
        if (id.size() > ibmmq_id_size && id != id_text(id_bytes(id)))
            notice("correlation_ids_truncated", has_truncated_, "a correlation id was truncated to its first 24 bytes");
        out.raw_bytes(keys::correlation_id, id_bytes(id).append(messageq_id_size - ibmmq_id_size, ' '));
        return out;
    }

    void notice(std::string_view counter, bool& has_warned, std::string_view warning) const {
        host_.count(counter, 1);
        if (!std::exchange(has_warned, true)) host_.warn(sdk::join(warning, "; further ones are only counted"));
    }

    qmb::config config_;

private:
    const sdk::host_ref host_;
    bool has_truncated_ = false;
};

// The index is the requester's address, in ApplIdentityData.
class messageq_requesters final : public qmb_mapping {
public:
    using qmb_mapping::qmb_mapping;

    role classify(sdk::message_view message) override {
        require_mappable(message, class_key);
        const qmb::numbers& numbers = config_.numbers;
        const std::int64_t message_class = number_at(message, class_key).value_or(0), type = number_at(message, type_key).value_or(0);
        if (message_class == numbers.message_class) {
            if (type == numbers.datagram) return role::datagram;
            if (type == numbers.request) return role::request;
            if (!numbers.command_of(type).empty())
                throw sdk::rejected("a control message arrived on a request queue; only association_control accepts it");
        }
        notice("undefined_types", has_seen_undefined_,
               sdk::join("a message of the class ", message_class, " and the type ", type,
                         " is not in qmb.numbers, so it is forwarded as a non-persistent request"));
        return role::undefined;
    }

    sdk::metadata_block requester_of(sdk::message_view message) const override {
        sdk::metadata_block out;
        if (const auto source = message.metadata().get(keys::reply_to)) out.entry(keys::to, *source);
        return out;
    }

    std::string index_of(const index_position& /*position*/) const override { return {}; }

    sdk::metadata_block to_service(sdk::message_view message, role kind, std::string_view /*index*/) override {
        const auto address = address_in(text_at(message.metadata(), keys::reply_to));
        if (!address) throw sdk::rejected("its reply_to is not a MessageQ address");
        std::string identity;
        sdk::detail::append_padded(identity, address->first, 5);
        sdk::detail::append_padded(identity += '.', address->second, 4);
        sdk::metadata_block out = for_ibmmq(message, kind == role::datagram ? kind : role::request, kind == role::undefined);
        out.text(identity_key, identity);
        return out;
    }

    reply_reference read_reply(sdk::message_view message) const override {
        require_mappable(message, "ibmmq.message_id");
        if (number_at(message, "ibmmq.message_type") == mqmt_report) throw sdk::rejected("unknown reply: it is a report");
        const std::string_view identity = text_at(message.metadata(), identity_key);
        const auto address = address_in(identity);
        if (!address)
            throw sdk::rejected("unknown reply: its ApplIdentityData ", broker::quoted(identity),
                                " is not GGGGG.QQQQ; the service must return that of the request, with MQPMO_SET_ALL_CONTEXT");
        reply_reference out;
        out.requester.text(keys::to, sdk::join(address->first, '.', address->second));
        return out;
    }

    sdk::metadata_block to_requester(sdk::message_view message, role kind, sdk::metadata_view requester) override {
        const qmb::numbers& numbers = config_.numbers;
        sdk::metadata_block out;
        if (kind == role::returned)
            copy_entries(message, {keys::priority, keys::persistent, keys::correlation_id},
                         out.number(class_key, numbers.message_class).number(type_key, numbers.returned));
        else
            out = for_messageq(message, numbers.message_class, numbers.reply);
        out.append(requester).text(keys::role, name_of(kind));
        return out;
    }

private:
    // The group and the queue.
    static std::optional<std::pair<std::uint16_t, std::uint16_t>> address_in(std::string_view text) {
        const std::size_t dot = text.find('.');
        if (dot == std::string_view::npos) return {};
        const auto group = broker::number_in<std::uint16_t>(text.substr(0, dot)),
                   queue = broker::number_in<std::uint16_t>(text.substr(dot + 1));
        return group && queue ? std::optional(std::pair{*group, *queue}) : std::nullopt;
    }

    bool has_seen_undefined_ = false;
};

// The type is the slot. The class holds the lap, so that a reply cannot reach a later requester of the same slot.
class ibmmq_requesters final : public qmb_mapping {
public:
    using qmb_mapping::qmb_mapping;

    role classify(sdk::message_view message) override { return require_mappable(message, "ibmmq.message_id"), classify_ibmmq(message); }

    sdk::metadata_block requester_of(sdk::message_view message) const override { return standard_requester_of(message); }

    std::string index_of(const index_position& position) const override {
        return sdk::join(first_index_class + static_cast<std::int64_t>(position.lap % index_classes), '/', position.slot + 1);
    }

    sdk::metadata_block to_service(sdk::message_view message, role kind, std::string_view index) override {
        const std::size_t slash = index.find('/');
        const std::int64_t message_class = broker::number_in<int>(index.substr(0, slash)).value_or(config_.numbers.message_class);
        const std::int64_t type = broker::number_in<int>(index.substr(slash + 1)).value_or(config_.numbers.datagram);
        sdk::metadata_block out = for_messageq(message, message_class, type, kind == role::undefined);
        if (!index.empty()) out.text(keys::role, name_of(role::request));
        return out;
    }

    reply_reference read_reply(sdk::message_view message) const override {
        require_mappable(message, class_key);
        const std::int64_t message_class = number_at(message, class_key).value_or(0), type = number_at(message, type_key).value_or(0);
        const bool cancels = message_class == config_.numbers.cancel_class;
        if (type == 0 || type < -qmb::max_pending || type > qmb::max_pending || (!cancels && message_class < first_index_class))
            throw sdk::rejected("unknown reply: the class ", message_class, " and the type ", type,
                                " are not a connection index; the service must return those of the request");
        return {cancels    ? role::cancel
                : type < 0 ? role::partial_reply
                           : role::reply,
                cancels ? "" : sdk::join(message_class, '/', std::abs(type)), static_cast<std::uint32_t>(std::abs(type) - 1)};
    }

    sdk::metadata_block to_requester(sdk::message_view message, role kind, sdk::metadata_view requester) override {
        sdk::metadata_block out;
        if (kind == role::returned)
            copy_entries(message, {keys::priority, keys::persistent, "ibmmq.format", "ibmmq.ccsid", "ibmmq.encoding"},
                         out.text(keys::role, name_of(kind)));
        else
            out = for_ibmmq(message, role::reply);
        restore_jms_correlation_id(out, requester);
        const bool has_id = out.view().get(keys::correlation_id).has_value();
        out.append_without(requester, [&](std::string_view key) { return has_id && key == keys::correlation_id; });
        return out;
    }
};

}  // namespace

std::unique_ptr<mapping> make_qmb_mapping(sdk::host_ref host, const qmb::config& with) {
    if (with.requesters == qmb::system::messageq) return std::make_unique<messageq_requesters>(host, with);
    return std::make_unique<ibmmq_requesters>(host, with);
}

}  // namespace mqb::association
