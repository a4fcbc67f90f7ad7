// The options of the mapping between MessageQ and IBM MQ. The defaults of the numbers are ours, because no public manual lists them.
#pragma once

#include <mqb/sdk/option.hpp>

#include <algorithm>
#include <functional>
#include <set>

namespace mqb::association::qmb {

inline constexpr int max_pending = 1000;  // the index is a message type from 1 to this
inline constexpr std::size_t max_message_size = 4 << 20;

inline constexpr std::string_view class_warnings =
    R"([{"is":"9000","text":"is a placeholder, so MessageQ messages would cross as non-persistent requests; )"
    R"(take all numbers from your qmbuser.h, as mqbridge-qmb-import --header does"}])";
inline constexpr std::string_view request_warnings =
    R"([{"is":"9002","text":"is a placeholder; take MSG_TYPE_REQUEST and the other types from your qmbuser.h"}])";

struct numbers {
    int message_class, cancel_class, datagram, request, reply, returned, dump, trace, purge, register_queue, deregister_queue;

    static constexpr auto options() {
        constexpr auto number = [](std::string_view name, int numbers::*member, int value, std::string_view doc) {
            return sdk::option(name, member).by_default(value).at_least(INT16_MIN).at_most(INT16_MAX).doc(doc);
        };
        return sdk::options(number("class", &numbers::message_class, 9000, "MSG_CLAS_QMB.").at_least(0).warns(class_warnings),
                            number("cancel_class", &numbers::cancel_class, 9001, "MSG_CLAS_QMB_REPLY_CANCEL.").at_least(0),
                            number("datagram", &numbers::datagram, 9001, "MSG_TYPE_DATAGRAM."),
                            number("request", &numbers::request, 9002, "MSG_TYPE_REQUEST.").warns(request_warnings),
                            number("reply", &numbers::reply, 9003, "MSG_TYPE_REPLY."),
                            number("returned", &numbers::returned, 9004, "MSG_TYPE_RTS_ERROR."),
                            number("dump", &numbers::dump, 9101, "The type of the command `dump`."),
                            number("trace", &numbers::trace, 9102, "The type of the command `trace`."),
                            number("purge", &numbers::purge, 9103, "The type of the command `purge`."),
                            number("register", &numbers::register_queue, 9104, "The type of the command `register`."),
                            number("deregister", &numbers::deregister_queue, 9105, "The type of the command `deregister`."));
    }

    void check() const {
        const std::set types{datagram, request, reply, returned, dump, trace, purge, register_queue, deregister_queue};
        if (types.size() != 9 || message_class == cancel_class)
            throw sdk::bad_config("numbers: the two classes must differ, and so must the types");
    }
    // Empty if the type is not that of a control message.
    std::string_view command_of(std::int64_t type) const noexcept {
        return type == dump               ? "dump"
               : type == trace            ? "trace"
               : type == purge            ? "purge"
               : type == register_queue   ? "register"
               : type == deregister_queue ? "deregister"
                                          : "";
    }
};

enum class system : std::uint8_t { messageq, ibmmq };
enum class priority_range : std::uint8_t { two, hundred };

struct config {
    system requesters;
    priority_range priorities;
    std::vector<int> priority_levels;
    int ccsid;
    qmb::numbers numbers;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(option("requesters", &config::requesters)
                                .required()
                                .value("messageq", system::messageq)
                                .value("ibmmq", system::ibmmq)
                                .doc("The messaging system that the requesters use. The services are on the other one."),
                            option("priorities", &config::priorities)
                                .by_default("0-99")
                                .value("0-1", priority_range::two)
                                .value("0-99", priority_range::hundred)
                                .doc("The range of MessageQ priorities."),
                            option("priority_levels", &config::priority_levels)
                                .doc("With `priorities: 0-99`, the lowest MessageQ priority for each IBM MQ priority from 0 to 9. The "
                                     "default is 0, 10, … 90."),
                            option("ccsid", &config::ccsid)
                                .by_default(1208)
                                .at_least(1)
                                .doc("The code page of the MessageQ programs, with which their messages are labelled in IBM MQ."),
                            option("numbers", &config::numbers)
                                .doc("The message classes and types by which MessageQ programs address the bridge, as in `qmbuser.h`."));
    }

    void check() const {
        numbers.check();
        if (priority_levels.empty()) return;
        if (priorities != priority_range::hundred) throw sdk::bad_config("qmb.priority_levels: needs priorities: 0-99");
        const bool ascends = std::ranges::adjacent_find(priority_levels, std::greater_equal{}) == priority_levels.end();
        if (priority_levels.size() != 10 || !ascends || priority_levels.front() != 0 || priority_levels.back() > 99)
            throw sdk::bad_config("qmb.priority_levels: must be 10 ascending numbers from 0 to at most 99");
    }
};

}  // namespace mqb::association::qmb
