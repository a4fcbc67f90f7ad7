// message: between the descriptor and properties of the MQI, and id and metadata.
#pragma once

#include "code_page.hpp"
#include "notice.hpp"
#include "user_exit.hpp"

#include <mqb/sdk/broker/association.hpp>

namespace mqb::ibmmq {

// A MsgId that carries our id is these eight bytes and its sixteen.
inline constexpr std::string_view id_mark = "MQBRIDGE";

// Fields that are numbers in metadata too, and are there unless they have their initial value.
struct number_field {
    std::string_view key;
    MQLONG MQMD::*member;
};
inline constexpr number_field number_fields[] = {
    {"ibmmq.message_type", &MQMD::MsgType},          {"ibmmq.report", &MQMD::Report}, {"ibmmq.feedback", &MQMD::Feedback},
    {"ibmmq.sequence_number", &MQMD::MsgSeqNumber},  {"ibmmq.offset", &MQMD::Offset}, {"ibmmq.flags", &MQMD::MsgFlags},
    {"ibmmq.original_length", &MQMD::OriginalLength}};

namespace keys {
using namespace broker::keys;
inline constexpr std::string_view message_id = "ibmmq.message_id", group_id = "ibmmq.group_id", format = "ibmmq.format",
                                  ccsid = "ibmmq.ccsid", encoding = "ibmmq.encoding", reply_manager = "ibmmq.reply_to_queue_manager",
                                  user = "ibmmq.user", application = "ibmmq.application", identity = "ibmmq.identity",
                                  origin = "ibmmq.origin";
// The role of a message in a request/reply exchange, on any broker (docs/components/associations.md).
inline constexpr std::string_view role = "mqb.message_type";
inline constexpr std::string_view jms_correlation_id = "ibmmq.property.jms.Cid";
// CorrelId, if it was not derived from the JMSCorrelationID in `correlation_id`.
inline constexpr std::string_view correl_id = "ibmmq.correl_id";
// The canonical key holds an application's property, and the message also has the corresponding JMS field.
inline constexpr std::string_view type_is_property = "ibmmq.type_is_property";
inline constexpr std::string_view correlation_id_is_property = "ibmmq.correlation_id_is_property";
// The reply context: what a reply needs to know about its request.
inline constexpr std::string_view request_format = "mqb.src.reply.ibmmq.format";
inline constexpr std::string_view request_jms_correlation_id = "mqb.src.reply.ibmmq.jms_correlation_id";
inline constexpr std::string_view request_correl_id = "mqb.src.reply.ibmmq.correl_id";
}  // namespace keys

// Both include returned messages.
bool has_reply_role(sdk::message_view message);
bool is_association_reply(sdk::message_view message);

// "ID:" and 48 hexadecimal digits, as JMS writes it.
std::string id_text(const unsigned char (&id)[24]);
// Takes that form, or up to 24 bytes. False: the value does not fit.
bool fill_id(unsigned char (&id)[24], std::string_view text);

// Threads: one.
class message_reader {
public:
    message_reader(sdk::host_ref host, const config& with) : host_(host), config_(with), left_out_(host) {}
    // The payload may borrow from the message. got: how MQGET has ended.
    void read(const wire_message& from, completion got);

    broker::arrival head;
    std::string_view payload;

private:
    void read_times(const MQMD& from);
    // body_reader.cpp
    void read_headers(MQMD& descriptor);
    void read_body(MQMD descriptor, completion got);
    std::string convert_text(MQMD& descriptor, bool is_map);
    std::string unconverted_cause(const MQMD& descriptor, completion got);
    // jms_reader.cpp
    std::string_view jms_correlation_id(const MQMD& descriptor) const;
    bool add_jms_field(std::string_view key, std::string_view value);
    void read_correlation_id(const MQMD& descriptor);
    void read_reply_context(const MQMD& descriptor);
    void read_map_message();

    const sdk::host_ref host_;
    const config& config_;
    broker::omissions left_out_;
    converter converter_, header_converter_;
    std::vector<property> properties_;  // those of the message handle, then those of MQRFH2 headers
    std::string json_;                  // the payload of a MapMessage
    notice unconverted_notice_{host_}, newline_notice_{host_}, mark_notice_{host_}, header_notice_{host_};
};

// Threads: one.
class message_writer {
public:
    message_writer(sdk::host_ref host, const config& with) : host_(host), config_(with) {}
    // Valid until the next call; borrows from the message. With a question it is a reply, in the format of that. Throws rejected.
    // reply_context: the metadata that message_reader gave the question.
    wire_message& of(sdk::message_view message, const MQMD* question = nullptr, sdk::metadata_view reply_context = {});

private:
    bool take_canonical(const sdk::metadata_entry& entry, bool is_from_mq);
    bool take_role(std::string_view role);
    void take_own(const sdk::metadata_entry& entry);
    void check_expiry(std::int64_t ms, sdk::message_view of) const;
    bool take_expiry(std::int64_t ms);
    void convert_text();
    // jms_writer.cpp
    void choose_format(sdk::metadata_view metadata, sdk::metadata_view reply_context);
    void write_jms_fields(sdk::message_view message, bool is_direct_reply, sdk::metadata_view reply_context);
    void take_jms_names(sdk::message_view message, bool is_addressed);
    void write_correlation(sdk::metadata_view metadata);
    void write_named_correlation(std::string_view id);
    void report_unfit_correlation_id();
    void write_reply_correlation(std::string_view id, sdk::metadata_view reply_context);
    void write_types(sdk::metadata_view metadata);
    void report_cut_correlation_id();
    bool has_stale_reply_to() const;
    bool writes_jms_fields() const noexcept { return config_.properties || config_.targets_jms(); }

    const sdk::host_ref host_;
    const config& config_;
    const MQLONG reports_ = config_.report_options();
    wire_message made_;
    converter converter_;
    broker::omissions left_out_{host_};
    notice newline_notice_{host_}, correlation_notice_{host_};
};

// Makes a descriptor that of a reply or report, as the report options of its question ask.
void answer_to(const MQMD& question, MQLONG type, MQMD& answer);

}  // namespace mqb::ibmmq
