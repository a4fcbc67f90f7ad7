#include "reason.hpp"

#include "reason_groups.hpp"

namespace mqb::ibmmq {

namespace {

struct known_reason {
    MQLONG number;
    std::string_view name;
    remedy then;
    std::string_view why;
};

#define MQB_NAMED(constant) constant, #constant
// clang-format off
constexpr known_reason reasons[] = {
    {MQB_NAMED(MQRC_NO_MSG_AVAILABLE), remedy::none, "no message is available"},
    {MQB_NAMED(MQRC_TRUNCATED_MSG_FAILED), remedy::none, "the message is longer than the buffer and stays in the queue"},
    {MQB_NAMED(MQRC_SSL_ALREADY_INITIALIZED), remedy::none, "a process has one key repository: that of its first connection"},

    {MQB_NAMED(MQRC_FORMAT_ERROR), remedy::unconverted, "its format has no conversion"},
    {MQB_NAMED(MQRC_TARGET_CCSID_ERROR), remedy::unconverted, "the code page asked for is not known"},
    {MQB_NAMED(MQRC_NOT_CONVERTED), remedy::unconverted, "it is not converted"},
    {MQB_NAMED(MQRC_CONVERTED_MSG_TOO_BIG), remedy::unconverted, "converted it would not fit the buffer"},
    {MQB_NAMED(MQRC_DBCS_ERROR), remedy::unconverted, "its double-byte text is not valid"},
    {MQB_NAMED(MQRC_CONVERTED_STRING_TOO_BIG), remedy::unconverted, "a converted string would not fit its field"},
    {MQB_NAMED(MQRC_PARTIALLY_CONVERTED), remedy::unconverted, "only a part of it is converted"},

    {MQB_NAMED(MQRC_GET_INHIBITED), remedy::wait, "the queue has GET(DISABLED)"},
    {MQB_NAMED(MQRC_PUT_INHIBITED), remedy::wait, "the queue or topic has PUT(DISABLED)"},
    {MQB_NAMED(MQRC_Q_FULL), remedy::wait, "the queue has reached MAXDEPTH"},
    {MQB_NAMED(MQRC_Q_SPACE_NOT_AVAILABLE), remedy::wait, "the disk of the queue is full"},
    {MQB_NAMED(MQRC_CLUSTER_PUT_INHIBITED), remedy::wait, "all its instances have PUT(DISABLED)"},
    {MQB_NAMED(MQRC_PUBLICATION_FAILURE), remedy::wait, "a subscriber cannot take it"},

    {MQB_NAMED(MQRC_BACKED_OUT), remedy::reconnect, "the queue manager has backed out the unit of work"},
    {MQB_NAMED(MQRC_CONNECTION_BROKEN), remedy::reconnect, "the connection is lost"},
    {MQB_NAMED(MQRC_SYNCPOINT_LIMIT_REACHED), remedy::reconnect, "the unit of work has reached MAXUMSGS"},
    {MQB_NAMED(MQRC_MAX_CONNS_LIMIT_REACHED), remedy::reconnect, "too many programs are connected"},
    {MQB_NAMED(MQRC_OBJECT_CHANGED), remedy::reconnect, "the object was altered and is reopened"},
    {MQB_NAMED(MQRC_OBJECT_IN_USE), remedy::reconnect, "another program has opened it exclusively, or reads it while open_exclusive is set"},
    {MQB_NAMED(MQRC_Q_DELETED), remedy::reconnect, "it was deleted"},
    {MQB_NAMED(MQRC_Q_MGR_NOT_AVAILABLE), remedy::reconnect, "the queue manager is not running"},
    {MQB_NAMED(MQRC_TRUNCATED_MSG_ACCEPTED), remedy::reconnect, "the message was truncated and is backed out"},
    {MQB_NAMED(MQRC_RESOURCE_PROBLEM), remedy::reconnect, "the queue manager lacks disk or memory"},
    {MQB_NAMED(MQRC_Q_MGR_QUIESCING), remedy::reconnect, "the queue manager is about to end"},
    {MQB_NAMED(MQRC_Q_MGR_STOPPING), remedy::reconnect, "the queue manager is ending"},
    {MQB_NAMED(MQRC_UNEXPECTED_ERROR), remedy::reconnect, "see AMQERR01.LOG of client and queue manager"},
    {MQB_NAMED(MQRC_CONNECTION_QUIESCING), remedy::reconnect, "the channel is about to end"},
    {MQB_NAMED(MQRC_CONNECTION_STOPPING), remedy::reconnect, "the channel is ending"},
    {MQB_NAMED(MQRC_SUBSCRIPTION_IN_USE), remedy::reconnect, "another input has this subscription"},
    {MQB_NAMED(MQRC_CHANNEL_NOT_AVAILABLE), remedy::reconnect, "the channel is stopped, or has too many instances"},
    {MQB_NAMED(MQRC_HOST_NOT_AVAILABLE), remedy::reconnect, "connection refused or host unreachable"},
    {MQB_NAMED(MQRC_STANDBY_Q_MGR), remedy::reconnect, "this is a standby instance: list the other instances in url"},

    {MQB_NAMED(MQRC_DATA_LENGTH_ERROR), remedy::refuse, "it is longer than MAXMSGL of the channel"},
    {MQB_NAMED(MQRC_EXPIRY_ERROR), remedy::refuse, "its expiry is not valid"},
    {MQB_NAMED(MQRC_FEEDBACK_ERROR), remedy::refuse, "its feedback is not valid"},
    {MQB_NAMED(MQRC_MD_ERROR), remedy::refuse, "a field of its descriptor is wrong"},
    {MQB_NAMED(MQRC_MISSING_REPLY_TO_Q), remedy::refuse, "a request or report needs reply_to"},
    {MQB_NAMED(MQRC_MSG_TYPE_ERROR), remedy::refuse, "its type is not valid"},
    {MQB_NAMED(MQRC_MSG_TOO_BIG_FOR_Q), remedy::refuse, "it is longer than MAXMSGL of the queue"},
    {MQB_NAMED(MQRC_MSG_TOO_BIG_FOR_Q_MGR), remedy::refuse, "it is longer than MAXMSGL of the queue manager"},
    {MQB_NAMED(MQRC_PERSISTENCE_ERROR), remedy::refuse, "its persistence is not valid"},
    {MQB_NAMED(MQRC_PERSISTENT_NOT_ALLOWED), remedy::refuse, "a temporary queue does not accept persistent messages"},
    {MQB_NAMED(MQRC_PRIORITY_ERROR), remedy::refuse, "its priority is not valid"},
    {MQB_NAMED(MQRC_REPORT_OPTIONS_ERROR), remedy::refuse, "its report options are not known"},
    {MQB_NAMED(MQRC_SOURCE_CCSID_ERROR), remedy::refuse, "its code page is not known"},
    {MQB_NAMED(MQRC_DLH_ERROR), remedy::refuse, "it lacks the header that its format names"},
    {MQB_NAMED(MQRC_HEADER_ERROR), remedy::refuse, "it lacks the header that its format names"},
    {MQB_NAMED(MQRC_MSG_TOO_BIG_FOR_CHANNEL), remedy::refuse, "it is longer than MAXMSGL of a channel"},
    {MQB_NAMED(MQRC_DH_ERROR), remedy::refuse, "it lacks the header that its format names"},
    {MQB_NAMED(MQRC_IIH_ERROR), remedy::refuse, "it lacks the header that its format names"},
    {MQB_NAMED(MQRC_PCF_ERROR), remedy::refuse, "it lacks the header that its format names"},
    {MQB_NAMED(MQRC_RMH_ERROR), remedy::refuse, "it lacks the header that its format names"},
    {MQB_NAMED(MQRC_CFH_ERROR), remedy::refuse, "it lacks the header that its format names"},
    {MQB_NAMED(MQRC_CFIL_ERROR), remedy::refuse, "a PCF parameter in it is malformed"},
    {MQB_NAMED(MQRC_CFIN_ERROR), remedy::refuse, "a PCF parameter in it is malformed"},
    {MQB_NAMED(MQRC_CFSL_ERROR), remedy::refuse, "a PCF parameter in it is malformed"},
    {MQB_NAMED(MQRC_CFST_ERROR), remedy::refuse, "a PCF parameter in it is malformed"},
    {MQB_NAMED(MQRC_GROUP_ID_ERROR), remedy::refuse, "its group id is not valid"},
    {MQB_NAMED(MQRC_SEGMENTATION_NOT_ALLOWED), remedy::refuse, "a message with properties cannot be segmented"},
    {MQB_NAMED(MQRC_XQH_ERROR), remedy::refuse, "it lacks the header that its format names"},
    {MQB_NAMED(MQRC_TM_ERROR), remedy::refuse, "it lacks the header that its format names"},
    {MQB_NAMED(MQRC_WIH_ERROR), remedy::refuse, "it lacks the header that its format names"},
    {MQB_NAMED(MQRC_EPH_ERROR), remedy::refuse, "it lacks the header that its format names"},
    {MQB_NAMED(MQRC_MDE_ERROR), remedy::refuse, "it lacks the header that its format names"},
    {MQB_NAMED(MQRC_MSG_FLAGS_ERROR), remedy::refuse, "its flags are not known"},
    {MQB_NAMED(MQRC_MSG_SEQ_NUMBER_ERROR), remedy::refuse, "its sequence number is not valid"},
    {MQB_NAMED(MQRC_OFFSET_ERROR), remedy::refuse, "its offset is not valid"},
    {MQB_NAMED(MQRC_ORIGINAL_LENGTH_ERROR), remedy::refuse, "its original length is wrong"},
    {MQB_NAMED(MQRC_SEGMENT_LENGTH_ZERO), remedy::refuse, "a segment is empty"},
    {MQB_NAMED(MQRC_RFH_ERROR), remedy::refuse, "its MQRFH2 is damaged"},
    {MQB_NAMED(MQRC_RFH_STRING_ERROR), remedy::refuse, "its MQRFH is damaged"},
    {MQB_NAMED(MQRC_RFH_FORMAT_ERROR), remedy::refuse, "a folder of its MQRFH2 is damaged"},
    {MQB_NAMED(MQRC_PROPERTY_NAME_ERROR), remedy::refuse, "it is not a valid property name"},
    {MQB_NAMED(MQRC_PROP_NUMBER_FORMAT_ERROR), remedy::refuse, "the property has to be a number"},
    {MQB_NAMED(MQRC_PROPERTY_TYPE_ERROR), remedy::refuse, "the property has another type"},
    {MQB_NAMED(MQRC_PROPERTIES_TOO_BIG), remedy::refuse, "its properties exceed MAXPROPL"},
    {MQB_NAMED(MQRC_MIXED_CONTENT_NOT_ALLOWED), remedy::refuse, "the name of a property is that of a folder"},
    {MQB_NAMED(MQRC_PROPERTY_NAME_LENGTH_ERR), remedy::refuse, "the name is too long"},

    {MQB_NAMED(MQRC_ENVIRONMENT_ERROR), remedy::configure, "the library does not support this kind of connection: bindings need libmqm_r"},
    {MQB_NAMED(MQRC_NOT_AUTHORIZED), remedy::configure, "the user or password is wrong, or an authority is missing: see AMQERR01.LOG of the queue manager"},
    {MQB_NAMED(MQRC_OPTION_NOT_VALID_FOR_TYPE), remedy::configure, "it is not a local queue"},
    {MQB_NAMED(MQRC_OPTIONS_ERROR), remedy::configure, "the queue manager or its library lacks an option"},
    {MQB_NAMED(MQRC_Q_TYPE_ERROR), remedy::configure, "it is of another type"},
    {MQB_NAMED(MQRC_Q_MGR_NAME_ERROR), remedy::configure, "queue_manager does not match the queue manager's name"},
    {MQB_NAMED(MQRC_UNKNOWN_ALIAS_BASE_Q), remedy::configure, "the target of the alias is not defined"},
    {MQB_NAMED(MQRC_UNKNOWN_OBJECT_NAME), remedy::configure, "it is not defined; names are case-sensitive"},
    {MQB_NAMED(MQRC_UNKNOWN_REMOTE_Q_MGR), remedy::configure, "there is no route to its queue manager"},
    {MQB_NAMED(MQRC_CNO_ERROR), remedy::configure, "ccdt_url needs a client of MQ 9.0, and application_name one of MQ 9.1.2"},
    {MQB_NAMED(MQRC_CSP_ERROR), remedy::configure, "the credentials are malformed, or the client is too old for token"},
    {MQB_NAMED(MQRC_FUNCTION_NOT_SUPPORTED), remedy::configure, "the queue manager or the channel lacks a feature, such as tokens or selectors"},
    {MQB_NAMED(MQRC_TOKEN_TIMESTAMP_NOT_VALID), remedy::configure, "the token has expired or is not valid yet"},
    {MQB_NAMED(MQRC_SELECTOR_SYNTAX_ERROR), remedy::configure, "selector is not a valid message selector"},
    {MQB_NAMED(MQRC_SELECTION_STRING_ERROR), remedy::configure, "selector is not a valid message selector"},
    {MQB_NAMED(MQRC_SELECTOR_NOT_ALTERABLE), remedy::configure, "the subscription has another selector: use another group"},
    {MQB_NAMED(MQRC_SELECTION_NOT_AVAILABLE), remedy::configure, "a selector is not valid, or needs an extended message selection provider"},
    {MQB_NAMED(MQRC_SCO_ERROR), remedy::configure, "the client is too old for a field of tls"},
    {MQB_NAMED(MQRC_KEY_REPOSITORY_ERROR), remedy::configure, "the key repository is missing, or its password is wrong"},
    {MQB_NAMED(MQRC_SSL_INITIALIZATION_ERROR), remedy::configure, "cipher_spec or the certificates do not match the channel"},
    {MQB_NAMED(MQRC_SSL_PEER_NAME_MISMATCH), remedy::configure, "the server's certificate does not match tls.peer_name"},
    {MQB_NAMED(MQRC_SSL_PEER_NAME_ERROR), remedy::configure, "tls.peer_name is not a distinguished name"},
    {MQB_NAMED(MQRC_UNSUPPORTED_CIPHER_SUITE), remedy::configure, "tls.cipher_spec is not known"},
    {MQB_NAMED(MQRC_TOPIC_STRING_ERROR), remedy::configure, "it is not a valid topic string"},
    {MQB_NAMED(MQRC_TOPIC_NOT_ALTERABLE), remedy::configure, "the subscription belongs to another topic: use another group"},
    {MQB_NAMED(MQRC_CHANNEL_CONFIG_ERROR), remedy::configure, "the ends of the channel do not agree"},
    {MQB_NAMED(MQRC_UNKNOWN_CHANNEL_NAME), remedy::configure, "the queue manager has no such channel"},
    {MQB_NAMED(MQRC_CCDT_URL_ERROR), remedy::configure, "the channel table cannot be read"},
};
// clang-format on
#undef MQB_NAMED

std::optional<known_reason> find_reason(MQLONG number) noexcept {
    if (number == MQRC_NONE) return {};
    if (const auto* const found = std::ranges::find(reasons, number, &known_reason::number); found != std::end(reasons)) return *found;
    for (const reason_group& group : reason_groups) {
        const auto* const member = std::ranges::find(group.members, number, &named_reason::number);
        if (member != group.members.end()) return known_reason{number, member->name, group.then, group.why};
    }
    return {};
}

}  // namespace

remedy remedy_of(MQLONG reason) noexcept {
    const std::optional<known_reason> known = find_reason(reason);
    return known ? known->then : remedy::reconnect;
}

bool is_conversion_warning(MQLONG reason) noexcept { return reason == MQRC_SOURCE_CCSID_ERROR || remedy_of(reason) == remedy::unconverted; }

sdk::failure failure_of(std::string_view doing, MQLONG reason) {
    const std::optional<known_reason> known = find_reason(reason);
    const remedy then = remedy_of(reason);
    return {then == remedy::refuse      ? sdk::status::rejected
            : then == remedy::configure ? sdk::status::bad_config
                                        : sdk::status::disconnected,
            known ? sdk::join(doing, ": ", reason, ' ', known->name, ": ", known->why)
                  : sdk::join(doing, ": reason ", reason, ", which `mqrc` explains")};
}

}  // namespace mqb::ibmmq
