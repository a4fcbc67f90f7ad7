// A batch whose request is a list with at most one item for each message.
#pragma once

#include "config.hpp"
#include "http_sink/batch.hpp"
#include "write/results.hpp"

namespace mqb::http_bulk {

struct list_request {
    std::string method, path;
    list_layout layout;
    const result_settings* result = nullptr;  // of a write; owned by the configuration
    std::uint32_t max_items = 1;
    bool splits_on_reject = false;
};

class list_batch : public http_sink::batch {
protected:
    explicit list_batch(const config& options) : config_(options) {}

    void begin_list(const list_request& list);
    // Returns false if the list is full. Its first item always fits.
    bool add_item(std::uint32_t index, std::string_view text);
    http_sink::step send_list();
    // For a request that the server has refused as a whole.
    http_sink::step refuse_list(std::string reason) const;
    http_sink::step decode_error() override;

    // Dead-letters the item's message, or defers it if its status is temporary.
    void fail_item(const item_failure& failure);

    const config& config_;
    const list_request* list_ = nullptr;
    std::vector<std::uint32_t> indexes_;  // the message of each item

private:
    bool is_temporary(int status) const;
};

}  // namespace mqb::http_bulk
