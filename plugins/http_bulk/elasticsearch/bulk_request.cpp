#include "bulk_request.hpp"

#include "json/text.hpp"

#include <algorithm>

namespace mqb::elasticsearch {

namespace {

// Unchanged values are large, so this bounds the memory of a request.
constexpr std::size_t max_lookups = 16;

}  // namespace

// An object without its closing brace. A fixed index is in the URL instead.
void bulk_request::append_address(const document_write& write, std::string_view id, std::string& json) const {
    const auto append = [&](std::string_view label, std::string_view value) {
        if (value.empty()) return;
        json::begin_element(json);
        json += label;
        sdk::append_json_text(json, value);
    };
    json += '{';
    if (config_.index.has_tokens()) append(R"("_index":)", write.index);
    append(R"("_id":)", id);
    append(R"("routing":)", write.routing);
}

void bulk_request::add_action(action kind, const document_write& write, std::string_view id, std::size_t message) {
    body_.append("{\"").append(name_of(kind)).append("\":");
    const std::size_t start = body_.size();
    append_address(write, id, body_);
    addresses_.emplace_back(start, body_.size() - start);
    if (!write.version.empty()) {
        // A delete often carries the version of the row that it removes.
        const bool admits_equal = kind == action::remove || config_.version_type == "external_gte";
        body_.append(R"(,"version":)").append(write.version);
        body_ += admits_equal ? R"(,"version_type":"external_gte")" : R"(,"version_type":"external")";
    }
    body_ += "}}\n";
    actions_.push_back(kind);
    messages_.push_back(message);
    has_key_.push_back(write.has_key);
    const bool is_replacement = config_.mode != action::create && write.has_key && (write.is_change || !write.has_inferred_id);
    if (is_replacement || kind == action::remove) replaces_documents_ = true;
}

// The name of an index needs no escapes.
std::string_view bulk_request::index_of(std::size_t position, std::string_view body) const {
    if (!config_.index.has_tokens()) return config_.index;
    constexpr std::string_view label = R"({"_index":")";
    const std::string_view rest = body.substr(addresses_[position].first + label.size());
    return rest.substr(0, rest.find('"'));
}

std::optional<std::string> bulk_request::target_of(std::size_t message, std::string_view body) const {
    const auto [first_action, actions_end] = std::equal_range(messages_.begin(), messages_.end(), message);
    if (first_action == actions_end) return "";
    if (actions_end - first_action > 1 || needs_lookup()) return std::nullopt;
    const auto position = static_cast<std::size_t>(first_action - messages_.begin());
    if (!has_key_[position] && config_.on_truncate != "delete") return "";
    return std::string(body.substr(addresses_[position].first, addresses_[position].second));
}

bool bulk_request::add_lookups(const document_write& write) {
    const bool is_delete = write.kind == document_write::effect::remove;
    std::vector<document_lookup> wanted{{.is_moved = is_delete}};
    append_address(write, write.id, wanted.back().address);
    if (!is_delete && !write.old_id.empty()) {
        wanted.push_back({.is_moved = true});
        append_address(write, write.old_id, wanted.back().address);
    }
    if (wanted.back().is_moved) wanted.back().journal_id = write.journal_id;
    if (lookups_.size() + wanted.size() > max_lookups) return false;
    for (const auto& [offset, size] : addresses_)
        if (std::ranges::count(wanted, std::string_view(body_).substr(offset, size), &document_lookup::address) != 0) return false;
    lookups_.insert(lookups_.end(), wanted.begin(), wanted.end());
    return true;
}

bool bulk_request::has_room_for(const document_write& write) const noexcept {
    constexpr std::size_t action_bytes = 128;  // names, punctuation and a version
    const std::size_t address_bytes = write.index.size() + write.id.size() + write.routing.size();
    const std::size_t document_bytes = write.kind == document_write::effect::store ? write.document.size() : 0;
    return body_.empty() || body_.size() + action_bytes + address_bytes + document_bytes <= config_.max_request_bytes;
}

bool bulk_request::add(const document_write& write, std::size_t message) {
    if (write.kind == document_write::effect::none) return true;
    if (write.kind == document_write::effect::truncate || !has_room_for(write)) return false;
    if (write.kind == document_write::effect::remove) {
        if (write.precedes_new_key && !add_lookups(write)) return false;
        add_action(action::remove, write, write.id, message);
        return true;
    }
    const bool is_update = config_.mode == action::update;
    const bool has_gap = !write.unchanged.empty();
    const std::size_t first_lookup = lookups_.size();
    if (has_gap && !add_lookups(write)) return false;

    if (write.has_inferred_id) inferred_actions_.push_back(actions_.size());
    add_action(config_.mode, write, write.id, message);
    if (is_update) body_ += R"({"doc_as_upsert":true,"doc":)";
    body_ += write.document;
    if (has_gap) {
        const std::size_t offset = body_.find_last_not_of(" \t", body_.size() - 2) + 1;
        gaps_.push_back({offset, first_lookup, {write.unchanged.begin(), write.unchanged.end()}, !write.old_id.empty()});
    }
    body_ += is_update ? "}\n" : "\n";
    if (write.deletes_old_id) add_action(action::remove, write, write.old_id, message);
    return true;
}

std::int64_t bulk_request::merged_messages(std::span<const item_result> items) const {
    return std::ranges::count_if(inferred_actions_, [&](std::size_t index) { return items[index].had_document; });
}

std::string bulk_request::lookup_body() const {
    std::string json = R"({"docs":[)";
    for (const document_lookup& entry : lookups_) {
        json::begin_element(json);
        json.append(entry.address).append("}");
    }
    return json + "]}";
}

void bulk_request::read_lookups(std::string_view response) {
    std::vector<std::string> sources = read_documents(response, lookups_.size());
    for (std::size_t at = 0; at < sources.size(); ++at) lookups_[at].source = std::move(sources[at]);
}

// If the new id exists already, this is a replay, and the old id may belong to another row by now.
// Where deletions are ignored, the new id can instead hold the document of an earlier row.
std::string_view bulk_request::previous_source(const gap& place, const moved_documents& moved) const {
    const std::string& stored = lookups_[place.first_lookup].source;
    const bool may_be_stale = config_.on_delete == "ignore" || config_.on_truncate == "ignore";
    if (!place.has_old_id || (!stored.empty() && !may_be_stale)) return stored;
    const auto old = std::ranges::find(moved, lookups_[place.first_lookup + 1].address, &moved_document::address);
    return old == moved.end() ? stored : old->source;
}

std::int64_t bulk_request::fill_gaps(moved_documents& moved) {
    for (const document_lookup& entry : lookups_)
        if (entry.is_moved && !entry.source.empty()) moved.push_front({entry.address, entry.source});

    json::document_pool json;
    std::string filled;
    std::size_t copied = 0;
    std::int64_t incomplete = 0;
    auto address = addresses_.begin();
    const auto copy_until = [&](std::size_t end) {
        for (; address != addresses_.end() && address->first < end; ++address) address->first += filled.size() - copied;
        filled.append(body_, copied, end - copied);
        copied = end;
    };
    for (const gap& place : gaps_) {
        copy_until(place.offset);
        std::size_t found = 0;
        for (const json::node& field : json.try_read(previous_source(place, moved))) {
            if (std::ranges::count(place.fields, field.name) == 0) continue;
            json::begin_member(filled, field.name);
            std::ranges::replace_copy(field.raw, std::back_inserter(filled), '\n', ' ');  // another client may have indented it
            ++found;
        }
        if (found < place.fields.size()) ++incomplete;
    }
    copy_until(body_.size());
    body_ = std::move(filled);
    moved.resize(std::min(moved.size(), max_lookups));
    return incomplete;
}

}  // namespace mqb::elasticsearch
