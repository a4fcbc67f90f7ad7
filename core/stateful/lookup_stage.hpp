// lookup_stage: the questions of one batch, for all entries side by side.
#pragma once

#include "core/owned_message.hpp"
#include "core/stateful/batch_stage.hpp"
#include "core/stateful/request_key.hpp"
#include "core/templates/renderer.hpp"

namespace mqb::core {

class type_rewriter;

struct lookup_entry {
    std::string where;  // of its endpoint, in the configuration
    const branch* from = nullptr;
    payload_path into;
    std::optional<templates::text_template> payload;
    std::vector<std::pair<std::string, templates::text_template>> metadata;
    std::string response_prefix;  // empty: the metadata of responses is dropped
    std::uint64_t at_once = 1;
    std::uint64_t cache_ns = 0;
    request_parts keyed_parts;  // with a cache
};

struct lookup_rules {
    std::vector<lookup_entry> entries;
    std::uint64_t cache_bytes = 0;
};

class lookup_stage final : public batch_stage {
public:
    lookup_stage(const instance_context& context, lookup_rules how)
        : batch_stage("lookup", context), rules_(std::move(how)), cache_(0, rules_.cache_bytes) {}

private:
    struct question {
        owned_message asked;
        std::string key = {};  // in the cache
        verdict what = verdict::untried;
        std::string why = {};
        std::optional<std::string> answer = {};  // empty: nothing was found
        std::string answer_metadata = {};        // a block whose keys have the entry's prefix
        failure_origin origin = failure_origin::message;
        bool is_error_response = false;  // passed on as a result, but not cached
    };
    // Of one entry.
    struct inquiry {
        std::vector<question> questions;
        std::vector<std::size_t> of_item;
        cancellation by;
    };
    struct cached {
        std::string answer;
        std::string metadata;
        std::uint64_t until_ns = 0;
    };
    struct asking;

    errand work(std::span<stage_item* const> items, const attachments& with, cancellation& by) override;
    [[nodiscard]] bool has_room(stage_item& item);
    [[nodiscard]] question question_about(const message& m, const lookup_entry& entry);
    void prepare(inquiry& all, const lookup_entry& entry, std::span<stage_item* const> items);
    void note_cache_miss(const lookup_entry& entry, const message& request);
    [[nodiscard]] std::size_t window() const noexcept;
    errand ask(inquiry& all, std::size_t items, const lookup_entry& entry, const attachments& with);
    void take_outcomes(const asking& of, bool is_cancelled, const lookup_entry& entry);
    [[nodiscard]] bool keep_metadata(stage_item& item, std::size_t number, const std::vector<inquiry>& inquiries) const;
    void enrich(stage_item& item, std::size_t number, const std::vector<inquiry>& inquiries);

    const lookup_rules rules_;
    lru_map<cached> cache_;
    std::uint64_t largest_result_ = 0;  // of the last window; 0: none yet
    std::uint64_t cache_misses_ = 0;
    bool has_reused_response_ = false;
    request_key_builder keys_;
    templates::renderer renderer_;
    expressions::json_document document_;
    std::shared_ptr<type_rewriter> types_;  // null until a message has types
};

}  // namespace mqb::core
