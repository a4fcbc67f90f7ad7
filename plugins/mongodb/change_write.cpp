#include "change_write.hpp"

#include <mqb/sdk/broker/destination.hpp>

namespace mqb::mongodb {

namespace {

bool add_write(mongoc_bulk_operation_t* bulk, const change_write& write, bson_error_t& error) {
    static const document replace_options{{"upsert", true}, {"validate", false}};
    static const document update_options{{"validate", false}};
    const bson_t* const filter = write.filter.get();
    if (!write.replacement) return mongoc_bulk_operation_remove_many_with_opts(bulk, filter, nullptr, &error);
    const bson_t* const content = write.replacement.value().get();
    if (write.is_insert) return mongoc_bulk_operation_insert_with_opts(bulk, content, update_options.get(), &error);
    if (write.is_update) return mongoc_bulk_operation_update_one_with_opts(bulk, filter, content, update_options.get(), &error);
    return mongoc_bulk_operation_replace_one_with_opts(bulk, filter, content, replace_options.get(), &error);
}

std::int64_t count_unmatched(std::span<const change_write> writes, value response) {
    if (std::ranges::none_of(writes, &change_write::is_update)) return 0;
    const auto expected = std::ranges::count_if(writes, [](const change_write& write) { return write.replacement.has_value(); });
    return expected - response["nMatched"].number() - response["nUpserted"].number();
}

// These errors concern the deployment, and would make a dead letter of every such write.
void require_support(const server_error& error) {
    constexpr int shard_key_not_found = 61;
    const std::string_view text = error.what();
    if (error.code == shard_key_not_found && text.contains("upsert"))
        throw sdk::rejected("replacing a document by its _id in a collection with another shard key needs MongoDB 7.1 or later; ", text);
    if (text.contains("with retryWrites: true"))
        throw sdk::rejected("a change of the shard key needs retryable writes, so remove retryWrites=false from the url; ", text);
}

}  // namespace

void require_storable(const document& content) {
    constexpr std::uint32_t max_bytes = 16 << 20;
    if (content.get()->len > max_bytes) throw sdk::rejected(content.get()->len, " bytes exceed the document limit of ", max_bytes);
    value(content).each([](std::string_view name, value) {
        if (name.starts_with('$')) throw sdk::rejected("the field ", broker::quoted(name), " cannot be stored, because it starts with $");
    });
}

write_outcome write_in_order(const client& server, const std::string& collection, std::span<const change_write> writes) try {
    const broker::owned<mongoc_bulk_operation_t, mongoc_bulk_operation_destroy> bulk(
        mongoc_collection_create_bulk_operation_with_opts(server.collection(collection).get(), document{{"ordered", true}}.get()));
    bson_error_t error{};
    for (const change_write& write : writes)
        if (!add_write(bulk.get(), write, error)) throw sdk::rejected(error.message);
    reply_room reply;
    const bool is_complete = mongoc_bulk_operation_execute(bulk.get(), &reply.raw, &error) != 0;
    const value response(&reply.raw);
    if (is_complete) return {writes.size(), {}, count_unmatched(writes, response)};
    if (const value concern = response["writeConcernErrors.0"]; concern.exists()) throw server_error(concern);
    const value refusal = response["writeErrors.0"];
    const auto index = static_cast<std::size_t>(refusal["index"].number());
    if (!refusal.exists() || index >= writes.size()) fail(error);
    require_support(server_error(refusal));
    return {index, server_error(refusal), count_unmatched(writes.first(index), response)};
} catch (const sdk::failure& error) {
    if (error.answer != sdk::status::rejected) throw;
    throw sdk::bad_config("changes cannot be applied to ", collection, ": ", error.what());
}

}  // namespace mqb::mongodb
