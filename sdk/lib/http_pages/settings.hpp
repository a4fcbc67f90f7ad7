// The options that describe a listing: where a page has its items, and how the next page is requested.
#pragma once

#include "http_pages/limit.hpp"

#include <mqb/sdk/option.hpp>

namespace mqb::http_pages {

// Checkpoints depend on the numbers of the styles.
enum class cursor_style { none, link, next_url, response, header, item, page, offset };
enum class end_action { restart, follow, stop };

struct cursor_settings {
    std::optional<std::string> next_url, response, header, item, has_more, key;
    std::optional<std::int64_t> add;
    sdk::json_value start = {};
    bool link = false, page = false, end_when_missing = false, end_when_empty = false, stable = false;

    static constexpr auto options() {
        using sdk::option;
        using self = cursor_settings;
        return sdk::options(
            option("link", &self::link).by_default(false).doc("Finds the next page by following the `Link` header with `rel=\"next\"`."),
            option("next_url", &self::next_url)
                .doc("The JSON pointer to the URL of the next page in the response. If that URL counts in another parameter than `page`, "
                     "`offset`, `skip` or `start`, omit this and put `{cursor}` in the first URL, so that a removed item is noticed."),
            option("response", &self::response).doc("The JSON pointer to the next `{cursor}` in the response."),
            option("header", &self::header).not_empty().doc("The response header that holds the next `{cursor}`."),
            option("item", &self::item).doc("The JSON pointer to the next `{cursor}` in the last item of a page."),
            option("add", &self::add).doc("A number that is added to the value at `item` to give the next `{cursor}`."),
            option("page", &self::page).by_default(false).doc("Makes `{cursor}` a page number."),
            option("start", &self::start)
                .doc("The first `{cursor}`. The default is 0 for an offset, 1 for a page number, and otherwise null."),
            option("has_more", &self::has_more)
                .doc("The JSON pointer to a value that is false, null, 0 or an empty string on the last page."),
            option("end_when_missing", &self::end_when_missing)
                .by_default(false)
                .doc("Treats a response without the value at `response` or `has_more` as the last page, instead of failing."),
            option("end_when_empty", &self::end_when_empty)
                .by_default(false)
                .doc("Treats a page without items as the last page, even if it names a next one."),
            option("key", &self::key)
                .doc("The JSON pointer that identifies an item when an offset or a page number is checked. The default is `/id`, or else "
                     "the whole item."),
            option("stable", &self::stable)
                .by_default(false)
                .doc("Declares that no item ever moves to a lower offset or page, which saves the requests that check this."));
    }
};

struct since_settings {
    std::optional<std::string> item, response;
    sdk::json_value start = {};

    static constexpr auto options() {
        using sdk::option;
        using self = since_settings;
        return sdk::options(
            option("item", &self::item).doc("The JSON pointer to an item's time of change. The greatest value becomes the next `{since}`."),
            option("response", &self::response)
                .doc("The JSON pointer to the next `{since}`, which is taken from the first page that has it."),
            option("start", &self::start).doc("The value of `{since}` in the first pass over the listing. The default is null."));
    }
};

struct settings {
    std::optional<std::string> body, items, payload, payload_encoding, group;
    cursor_settings cursor;
    std::optional<since_settings> since;
    std::optional<sdk::json_value> checkpoint_store;
    std::optional<end_action> on_end;
    std::optional<std::uint32_t> page_size;
    std::uint32_t page_interval_ms = 0;
    std::optional<bool> read_ahead;
    bool empty_when_missing = false;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("body", &settings::body)
                .secret()
                .doc("The JSON body of each request, with `{cursor}`, `{limit}` and `{since}`. The default method is then POST."),
            option("items", &settings::items)
                .doc("The JSON pointer to the array whose elements become messages. An empty string means that the response is the array."),
            option("empty_when_missing", &settings::empty_when_missing)
                .by_default(false)
                .doc("Treats a response without the array at `items` as an empty page, instead of failing."),
            option("payload", &settings::payload)
                .doc("The JSON pointer to the payload in each item. A string is taken without its quotes."),
            option("payload_encoding", &settings::payload_encoding)
                .value("base64")
                .doc("The encoding of the string at `payload`, which the input decodes."),
            option("cursor", &settings::cursor).doc("How the next page is found. By default, `{cursor}` is the number of items read."),
            option("since", &settings::since)
                .doc("Carries `{since}` from one pass over the listing to the next, to request only what has changed."),
            option("on_end", &settings::on_end)
                .value("restart", end_action::restart)
                .value("follow", end_action::follow)
                .value("stop", end_action::stop)
                .doc("What the poll after the last page reads: the listing from its start, the items appended to it, or nothing. The "
                     "default depends on the cursor."),
            option("page_size", &settings::page_size)
                .at_least(1)
                .doc("The number of items to request for each page, which replaces `{limit}`. The default is the route's `batch_size`."),
            option("page_interval", &settings::page_interval_ms)
                .duration()
                .by_default(0)
                .doc("The time between a page and the request for the next."),
            option("read_ahead", &settings::read_ahead)
                .doc("Requests a page before the previous one is settled. Disable it if a request makes the server delete earlier items. "
                     "The default is true, unless `cursor.add` is set."),
            option("group", &settings::group).not_empty().doc("The name under which the position is saved."),
            option("checkpoint_store", &settings::checkpoint_store)
                .schema(R"("type":["string","object"],"x-mqb-checkpoint-store":["file"])")
                .not_empty()
                .warns(
                    R"([{"prefix":"file:","local_state":"file","text":"the position is saved in a file"},)"
                    R"({"unset":true,"warn":true,"local_state":"state_directory","text":"a position can only be saved in the state directory"}])")
                .doc("Where the position is saved: `file:///PATH` or a store. The default is the state directory."));
    }
};

}  // namespace mqb::http_pages
