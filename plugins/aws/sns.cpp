#include "sns.hpp"

namespace mqb::aws {

namespace {

request sns_request(std::string action, const std::string& topic_arn, parameters arguments = {}) {
    arguments.insert({{"Action", std::move(action)}, {"TopicArn", topic_arn}, {"Version", "2010-03-31"}});
    return {.headers = {{"content-type", "application/x-www-form-urlencoded"}},
            .body = std::make_shared<const std::string>(encode_form(arguments))};
}

}  // namespace

void require_topic(service& sns, const std::string& topic_arn) {
    try {
        sns.perform(sns_request("GetTopicAttributes", topic_arn));
    } catch (const service_error& error) {
        if (error.answer != sdk::status::rejected && error.answer != sdk::status::bad_config) throw;
        if (!error.is_access_denied())
            throw service_error(sdk::status::bad_config, sdk::join("topic ", broker::quoted(topic_arn), ": ", error.what()), error.code,
                                error.http_status);
    }
}

request publish_batch(const std::string& topic_arn, std::span<const entry> entries) {
    parameters arguments;
    for (std::size_t i = 0; i < entries.size(); ++i) {
        const entry& one = entries[i];
        const std::string member = sdk::join("PublishBatchRequestEntries.member.", i + 1, '.');
        arguments[member + "Id"] = std::to_string(i);
        arguments[member + "Message"] = one.body;
        if (!one.group.empty()) arguments[member + "MessageGroupId"] = one.group;
        if (!one.deduplication_id.empty()) arguments[member + "MessageDeduplicationId"] = one.deduplication_id;
        if (!one.subject.empty()) arguments[member + "Subject"] = one.subject;
        if (!one.structure.empty()) arguments[member + "MessageStructure"] = one.structure;
        std::size_t number = 0;
        for (const entry::attribute& attribute : one.attributes) {
            const std::string prefix = sdk::join(member, "MessageAttributes.entry.", ++number, '.');
            arguments[prefix + "Name"] = attribute.name;
            arguments[prefix + "Value.DataType"] = attribute.type;
            arguments[prefix + (attribute.is_binary() ? "Value.BinaryValue" : "Value.StringValue")] = attribute.value;
        }
    }
    return sns_request("PublishBatch", topic_arn, std::move(arguments));
}

std::vector<entry_result> sns_results(const http_client::response& response) {
    const pugi::xml_document document = parse_xml(response);
    const pugi::xml_node result = document.document_element().child("PublishBatchResult");
    std::vector<entry_result> all;
    for (const pugi::xml_node& one : result.child("Failed").children("member"))
        all.push_back({one.child_value("Id"), one.child("Code").text().as_string("Failed"), one.child_value("Message"),
                       one.child("SenderFault").text().as_bool()});
    for (const pugi::xml_node& one : result.child("Successful").children("member")) all.push_back({one.child_value("Id")});
    return all;
}

}  // namespace mqb::aws
