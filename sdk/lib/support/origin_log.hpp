// Serves the control `origin`, with which the host asks where a message came from when it becomes a dead letter.
#pragma once

#include <mqb/sdk/consumer.hpp>
#include <mqb/sdk/json.hpp>

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

namespace mqb::support {

// Unlike metadata, these notes are invisible to steps and outputs, and a run of messages with one address stores it once.
// Threads: add and keep are for one thread at a time. The other functions can run beside them.
class origin_log {
public:
    static constexpr std::string_view control_name = "origin";

    // The input chooses the meaning of all members but the first.
    struct origin {
        std::string_view topic;
        std::string_view scope = {};
        std::uint64_t position = 0;
        std::uint64_t detail = 0;
    };
    // Metadata keys without `mqb.src.`, and their values. The key `topic` is added.
    using fields = std::vector<std::pair<std::string_view, std::string>>;
    using describer = fields (*)(const origin&);

    // Call it before each message is added to the batch.
    void add(const sdk::batch& filled, const origin& from) {
        if (filled.size() == 0) {
            open_ = {};
            open_.entries.reserve(last_size_);
        }
        const bool is_new = open_.addresses.empty() || open_.addresses.back() != address_view{from.topic, from.scope};
        if (is_new) open_.addresses.emplace_back(from.topic, from.scope);
        open_.entries.push_back({open_.addresses.size() - 1, from.position, from.detail});
    }

    // Call it when the batch is complete.
    void keep(const sdk::batch& filled) {
        if (filled.size() == 0) return;
        last_size_ = filled.size();
        const std::scoped_lock lock(mutex_);
        batches_[reinterpret_cast<std::uintptr_t>(&filled)] = std::exchange(open_, {});
    }

    // Call it in free_batch, before the batch can be used again.
    void forget(const void* batch) {
        const std::scoped_lock lock(mutex_);
        batches_.erase(reinterpret_cast<std::uintptr_t>(batch));
    }

    sdk::status control(sdk::control_call& call, describer describe) {
        const sdk::json_value request = sdk::parse_json(call.request());
        const sdk::json_value* const batch = request.find("batch");
        const sdk::json_value* const index = request.find("index");
        if (batch == nullptr || index == nullptr) return sdk::status::unsupported;
        const std::size_t place = index->as_integer<std::size_t>().value_or(SIZE_MAX);
        const std::scoped_lock lock(mutex_);
        const auto found = batches_.find(batch->as_integer<std::uintptr_t>().value_or(0));
        if (found == batches_.end() || place >= found->second.entries.size()) return sdk::status::unsupported;
        const entry& noted = found->second.entries[place];
        const auto& [topic, scope] = found->second.addresses[noted.address];
        fields all = describe({topic, scope, noted.position, noted.detail});
        all.emplace_back("topic", topic);
        call.answer(to_json(all));
        return sdk::status::done;
    }

private:
    using address_view = std::pair<std::string_view, std::string_view>;
    struct entry {
        std::size_t address = 0;  // an index
        std::uint64_t position = 0;
        std::uint64_t detail = 0;
    };
    struct batch_notes {
        std::vector<std::pair<std::string, std::string>> addresses;
        std::vector<entry> entries;
    };

    static std::string to_json(const fields& all) {
        std::string json = "{";
        for (const auto& [key, value] : all) {
            if (!sdk::is_utf8(value)) continue;
            if (json.size() > 1) json += ',';
            sdk::append_json_text(json, key);
            json += ':';
            sdk::append_json_text(json, value);
        }
        return json + '}';
    }

    batch_notes open_;
    std::size_t last_size_ = 0;
    std::mutex mutex_;  // of batches_
    std::map<std::uintptr_t, batch_notes> batches_;
};

}  // namespace mqb::support
