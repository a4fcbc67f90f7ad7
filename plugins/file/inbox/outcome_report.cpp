#include "outcome_report.hpp"

#include <condition_variable>
#include <mutex>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include <mqb/base/utf8.hpp>
#include <mqb/sdk/metadata_writer.hpp>
#include <mqb/sdk/outgoing.hpp>
#include <mqb/sdk/uuid.hpp>

#include "formats/whole_format.hpp"

namespace mqb::file {
namespace {

std::string readable(std::string_view name) {
    std::string text;
    base::append_as_utf8(name, text);
    return text;
}

std::string payload_of(const file_outcome& outcome) {
    const boost::json::object fields{{"file", readable(outcome.name)},
                                     {"path", readable(outcome.path)},
                                     {"status", outcome.dead_letters == 0 ? "done" : "failed"},
                                     {"bytes", outcome.size},
                                     {"records", outcome.records},
                                     {"accepted", outcome.records - outcome.dead_letters},
                                     {"dead_letters", outcome.dead_letters}};
    return boost::json::serialize(fields);
}

struct completion {
    std::mutex mutex;
    std::condition_variable ended;
    std::optional<sdk::status> answer;

    static void set(completion& self, sdk::status answer) {
        const std::lock_guard lock(self.mutex);
        self.answer = answer;
        self.ended.notify_one();
    }
};

}  // namespace

void outcome_report::send(const file_outcome& outcome) const {
    if (target_ == nullptr) return;
    const std::string payload = payload_of(outcome);
    sdk::metadata_block metadata;
    metadata.text(formats::file_name_key, readable(outcome.name));
    mqb_message message{};
    sdk::make_uuid(message.id);
    message.payload = sdk::borrowed(payload);
    message.metadata = metadata.buffer();
    mqb_outcome result{};
    sdk::outgoing<mqb_send> call;
    call.raw().messages = mqb_list_of(&message, 1, sizeof message);
    call.raw().outcomes = mqb_list_of(&result, 1, sizeof result);

    completion end;
    if (call.run([this](mqb_send* raw) { return target_->table->send(target_, raw); }, completion::set, end) == sdk::status::pending) {
        std::unique_lock lock(end.mutex);
        while (!end.ended.wait_for(lock, std::chrono::milliseconds(50), [&] { return end.answer.has_value(); })) {
            lock.unlock();
            if (should_stop_()) target_->table->cancel(target_, call.id());
            lock.lock();
        }
    }
    if (result.result == MQB_DONE) return;
    const std::string text =
        sdk::join("report_to: the report of '", outcome.path, "' was not sent: ", call.text(0).empty() ? call.text() : call.text(0));
    throw sdk::failure(result.result == MQB_REFUSED ? sdk::status::bad_config : sdk::status::retry, text);
}

void outcome_report::log(const file_outcome& outcome, std::string_view new_path) const {
    const std::string action = new_path.empty() ? "deleted" : sdk::join("moved to '", new_path, '\'');
    host_.info("file source '", outcome.path, "' is finished and ", action, ": ", outcome.records,
               outcome.records == 1 ? " record, " : " records, ", outcome.dead_letters,
               outcome.dead_letters == 1 ? " dead letter" : " dead letters");
}

}  // namespace mqb::file
