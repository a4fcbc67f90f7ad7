// Writes or deletes consecutive documents with one request.
#pragma once

#include "failure_store.hpp"
#include "list_batch.hpp"
#include "write/encoder.hpp"

namespace mqb::http_bulk {

// What the batches of one output share. The configuration must outlive it.
struct write_context {
    write_context(sdk::host_ref owner, const config& options);

    sdk::host_ref host;
    write_encoder encoder;
    std::map<write_kind, list_request> requests;
    json::document parser;
    failure_store_watch failure_store;
    bool actions_name_documents = false;  // the upserts go to a search server's _bulk, and no pipeline can change their ids
};

// A batch ends before the first message that needs another kind of request. Its states are:
//   asking    `asks_for_id_field_` is set, and the response describes the index.
//   writing   `job_path_` is empty, and the response is that of the list.
//   polling   `job_path_` is set, and the response describes the job. No item has an outcome until the job has ended.
// A key change is the only item of its batch. Its old id is deleted first, while `moved_document_` holds the new document.
class write_batch final : public list_batch {
public:
    write_batch(const config& options, write_context& shared) : list_batch(options), shared_(shared) {}

private:
    http_sink::step encode() override;
    http_sink::step decode() override;
    http_sink::step evaluate() override;
    std::optional<std::string> target_of(std::uint32_t index) const override;

    http_sink::step encode_list();
    bool may_go_ahead() const;
    void note_document(const write_item& item);
    json::node action_of(const write_item& item) const;
    http_sink::step evaluate_index();
    // Returns false if the message belongs to the next batch.
    bool add_message(std::uint32_t index);
    http_sink::step settle_items();
    http_sink::step begin_job(const job_settings& job);
    http_sink::step evaluate_job(const job_settings& job);
    http_sink::step poll_again(std::string_view last_report);
    http_sink::step abandon_job(std::string reason) const;
    http_sink::step complete_list();

    write_context& shared_;
    std::string moved_document_, job_path_;
    http_client::clock::time_point job_start_;
    write_kind kind_ = write_kind::skip;
    bool asks_for_id_field_ = false;
};

}  // namespace mqb::http_bulk
