// Gives the elements of each inner message as messages of their own, with its metadata.
#pragma once

#include "config.hpp"
#include "elements.hpp"
#include "record_decoder.hpp"

#include "payload/expanding_consumer.hpp"
#include "types/schema_cache.hpp"

#include <mqb/sdk/metadata_writer.hpp>

namespace mqb::splitting {

class consumer final : public payload::expanding_consumer {
public:
    consumer(const sdk::context& context, const config& settings);
    static void promise(const config&, sdk::promises& inner) noexcept { drop_replies(inner); }

private:
    struct split_batch;
    std::unique_ptr<payload::source_batch> open(void* batch, const mqb_list& messages) override;
    void fill(const sdk::receive_call& call, payload::source_batch& batch, payload::part& to, std::vector<payload::left_out>& out) override;
    std::optional<sdk::metadata_block> element_metadata(sdk::metadata_view whole, std::string_view notation);
    void apply_types(split_batch& from, mqb_message& whole, payload::part& to);
    bool find_elements(split_batch& from, const mqb_message& whole, std::vector<payload::left_out>& out);

    const bool is_array_;
    array_reader reader_;
    std::optional<record_decoder> decoder_;
    types::schema_cache<std::string> element_types_;
};

}  // namespace mqb::splitting
