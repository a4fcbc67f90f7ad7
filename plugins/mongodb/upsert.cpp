#include "upsert.hpp"

namespace mqb::mongodb {

namespace {

value version_in(value update, const std::string& field) {
    const value assignments = update["$set"].exists() ? update["$set"] : update;
    value version = assignments[field.c_str()];
    assignments.each([&](std::string_view key, value assigned) {
        if (key == field) version = assigned;  // a dotted key
    });
    if (!version.exists() || version.is(BSON_TYPE_NULL) || version.has_members())
        throw sdk::rejected("version_field: the update must set \"", field, "\" to a number, date or string, in $set or in a replacement");
    return version;
}

}  // namespace

// A single upsert with the version in its filter would insert a second document whenever the stored one is newer.
upsert_result upsert(const client& server, const std::string& collection, const document& filter, value update,
                     const std::optional<std::string>& version_field) {
    const auto modify = [&](const document& query, bool inserts) {
        const document response =
            server.write({{"findAndModify", collection}, {"query", query}, {"update", update}, {"upsert", inserts}, {"new", true}});
        return document::copy_of(response["value"]);
    };
    if (!version_field) return {modify(filter, true)};

    const document at_least{{"$gte", version_in(update, *version_field)}};
    const document older{{"$and", document::array({filter, document{{*version_field, document{{"$not", at_least}}}}})}};
    const document not_older{{"$and", document::array({filter, document{{*version_field, at_least}}})}};
    for (bool is_repeat = false;; is_repeat = true) {
        document stored = modify(older, false);
        if (!stored.is_empty()) return {std::move(stored)};
        stored = document::copy_of(server.find(collection, not_older, {{"limit", 1}}).next());
        if (!stored.is_empty()) return {std::move(stored), false};
        try {
            return {modify(older, true)};
        } catch (const server_error& error) {
            // Another writer may have inserted the document meanwhile.
            if (error.code != codes::duplicate_key || is_repeat) throw;
        }
    }
}

}  // namespace mqb::mongodb
