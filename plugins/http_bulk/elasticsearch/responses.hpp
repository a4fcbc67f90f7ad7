// Reads the server's responses. Each function throws retry_later if the response is malformed or incomplete.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::elasticsearch {

// The filter_path that limits a bulk response to what `read_items` needs.
inline constexpr std::string_view item_filter = "items.*.status,items.*.error,items.*.failure_store,error";

enum class action : std::uint8_t { index, create, update, remove };

constexpr std::string_view name_of(action kind) noexcept {
    constexpr std::string_view names[] = {"index", "create", "update", "delete"};
    return names[static_cast<std::size_t>(kind)];
}

// In the order of precedence, for a message with two items.
enum class verdict : std::uint8_t {
    applied,
    conflict,  // the document exists, or has a version that is at least as high
    rejected,
    retryable,
    needs_create,  // the target is a data stream
};

struct item_result {
    verdict outcome = verdict::applied;
    std::string reason;
    bool had_document = false;    // the index had a document with this id
    bool concerns_index = false;  // the error names the index, so others may work
    int status = 0;               // of an error
    std::string index = {};       // if the response names it
};

// Of _bulk: one result for each action.
std::vector<item_result> read_items(std::string_view response, std::span<const action> actions);
// Of _bulk, if it refuses the whole request: false if a request with other documents would fail too.
bool blames_request_body(int status, std::string_view response) noexcept;
// Of _mget: the source of each document, or an empty string if it does not exist.
std::vector<std::string> read_documents(std::string_view response, std::size_t count);
// Of _mapping/field: the paths of the fields that have an integer type.
std::vector<std::string> read_integer_fields(std::string_view response);
// Of _refresh and _delete_by_query: both can fail in part under status 200.
void require_refreshed(std::string_view response);
void require_all_deleted(std::string_view response);

}  // namespace mqb::elasticsearch
