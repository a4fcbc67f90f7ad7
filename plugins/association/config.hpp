// The options of association, association_reply and association_control.
#pragma once

#include "qmb/config.hpp"

namespace mqb::association {

enum class full_policy : std::uint8_t { return_to_sender, wait };
enum class unmarked_reply : std::uint8_t { last, partial };

// What both routes of an association set in the same way.
struct shared_config {
    sdk::child_field store;
    std::optional<qmb::config> qmb;

    static constexpr auto shared_options() {
        return sdk::options(sdk::option("store", &shared_config::store)
                                .child_store()
                                .doc("The store of the connection index, which records each request until its reply arrives. Set the same "
                                     "`table` in every route that uses it."),
                            sdk::option("qmb", &shared_config::qmb).doc("Maps the headers between MessageQ and IBM MQ."));
    }
    // The reply address of a MessageQ requester travels in the message.
    bool has_index() const noexcept { return !qmb || qmb->requesters == qmb::system::ibmmq; }
    void check_shared() const {
        if (qmb) qmb->check();
        if (has_index() && !store) throw sdk::bad_config("store: is required, such as \"sqlite://index.db?table=orders\"");
    }
};

struct request_config : shared_config {
    std::optional<std::string> reply_queue, dynamic_name, initial_target;
    sdk::child_field return_to;
    std::optional<std::uint32_t> max_pending, purge_interval_ms;
    full_policy when_full;

    static constexpr auto options() {
        using sdk::option;
        using self = request_config;
        return shared_options() +
               sdk::options(
                   option("reply_queue", &self::reply_queue)
                       .not_empty()
                       .doc("The `reply_to` that forwarded requests get. In it, `{index}` stands for the request's number in the "
                            "connection index. Required without `qmb`."),
                   option("return_to", &self::return_to)
                       .child_publisher()
                       .doc("The output that returns a message to its sender if the connection index is full or the target does not exist. "
                            "Without it, such a message is dead-lettered."),
                   option("max_pending", &self::max_pending)
                       .at_least(1)
                       .at_most(1 << 24)
                       .doc("The maximum number of requests in the connection index. The default is 1,000,000, or 1,000 with `qmb`."),
                   option("when_full", &self::when_full)
                       .by_default("return")
                       .value("return", full_policy::return_to_sender)
                       .value("wait", full_policy::wait)
                       .doc("What happens to a request when the connection index has `max_pending` requests. `return` returns it to its "
                            "sender, and `wait` holds it until there is room."),
                   option("purge_interval", &self::purge_interval_ms)
                       .duration()
                       .at_least(100)
                       .doc("How long a request waits in the connection index for its last reply, before it is purged. The default is 10 "
                            "minutes."),
                   option("dynamic_name", &self::dynamic_name)
                       .not_empty()
                       .doc("The name under which a service registers its queue with a control message. If it is set, requests go to the "
                            "queue that is currently registered."),
                   option("initial_target", &self::initial_target)
                       .not_empty()
                       .doc("With `dynamic_name`, the queue that receives the requests until a service registers one."));
    }
    void check(std::uint32_t /*side*/) const {
        check_shared();
        if (!qmb && !reply_queue)
            throw sdk::bad_config("reply_queue: is required; it is the queue that the route with association_reply reads");
        if (qmb && reply_queue) throw sdk::bad_config("reply_queue: with qmb, set it on the output instead");
        if (qmb && max_pending.value_or(0) > qmb::max_pending)
            throw sdk::bad_config("max_pending: is at most ", qmb::max_pending, " with qmb");
        if (!has_index() && (max_pending || purge_interval_ms || when_full == full_policy::wait))
            throw sdk::bad_config("max_pending, when_full and purge_interval: requests from MessageQ use no index");
        if (dynamic_name && !store) throw sdk::bad_config("dynamic_name: needs store");
        if (dynamic_name.value_or("").size() > 255) throw sdk::bad_config("dynamic_name: has at most 255 bytes");
        if (initial_target && !dynamic_name) throw sdk::bad_config("initial_target: needs dynamic_name");
    }
};

struct reply_config : shared_config {
    std::optional<std::string> index_key;
    unmarked_reply unmarked;
    std::uint32_t linger_ms;

    static constexpr auto options() {
        using sdk::option;
        using self = reply_config;
        return shared_options() +
               sdk::options(option("index_key", &self::index_key)
                                .not_empty()
                                .doc("The metadata key of a reply whose value ends with the request's number in the connection index. The "
                                     "default is `correlation_id`."),
                            option("unmarked", &self::unmarked)
                                .by_default("last")
                                .value("last", unmarked_reply::last)
                                .value("partial", unmarked_reply::partial)
                                .doc("How a reply without the metadata `mqb.message_type` is treated. `last` completes its request. With "
                                     "`partial`, the request stays in the connection index until it is purged."),
                            option("linger", &self::linger_ms)
                                .duration()
                                .by_default(60000)
                                .at_least(100)
                                .doc("How long a completed request is remembered, to detect repeated replies and to "
                                     "deliver partial ones that were overtaken."));
    }
    void check(std::uint32_t /*side*/) const {
        check_shared();
        if (qmb && (index_key || unmarked != unmarked_reply::last))
            throw sdk::bad_config("index_key and unmarked: cannot be combined with qmb");
    }
};

struct control_config {
    sdk::child_field store;
    std::optional<qmb::numbers> numbers;

    static constexpr auto options() {
        return sdk::options(sdk::option("store", &control_config::store)
                                .child_store()
                                .required()
                                .doc("The store and table of the connection index, which must be those of the `association` steps."),
                            sdk::option("numbers", &control_config::numbers)
                                .doc("The MessageQ classes and types of the commands. If it is set, the command is taken from the type of "
                                     "each MessageQ message."));
    }
    void check(std::uint32_t /*side*/) const {
        if (numbers) numbers->check();
    }
};

}  // namespace mqb::association
