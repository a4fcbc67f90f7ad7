#include "change_write.hpp"

namespace mqb::mongodb {

write_outcome write_in_order(const client& server, const std::string& collection, std::span<const change_write> writes) try {
    const broker::owned<mongoc_bulk_operation_t, mongoc_bulk_operation_destroy> bulk(
        mongoc_collection_create_bulk_operation_with_opts(server.collection(collection).get(), document{{"ordered", true}}.get()));
    const document options{{"upsert", true}, {"validate", false}};
    bson_error_t error{};
    for (const change_write& write : writes) {
        const bson_t* const filter = write.filter.get();
        const bool is_added = write.replacement ? mongoc_bulk_operation_replace_one_with_opts(
                                                      bulk.get(), filter, write.replacement.value().get(), options.get(), &error)
                                                : mongoc_bulk_operation_remove_many_with_opts(bulk.get(), filter, nullptr, &error);
        if (!is_added) throw sdk::rejected(error.message);
    }
    reply_room reply;
    if (mongoc_bulk_operation_execute(bulk.get(), &reply.raw, &error) != 0) return {writes.size(), {}};
    const value response(&reply.raw);
    if (const value concern = response["writeConcernErrors.0"]; concern.exists()) throw server_error(concern);
    const value refusal = response["writeErrors.0"];
    const auto index = static_cast<std::size_t>(refusal["index"].number());
    if (!refusal.exists() || index >= writes.size()) fail(error);
    return {index, server_error(refusal)};
} catch (const sdk::failure& error) {
    if (error.answer != sdk::status::rejected) throw;
    throw sdk::bad_config("changes cannot be applied to ", collection, ": ", error.what());
}

}  // namespace mqb::mongodb
