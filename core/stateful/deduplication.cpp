#include "core/stateful/deduplication.hpp"

#include "core/stateful/deduplication_consumer.hpp"

namespace mqb::core {

std::string_view deduplication_factory::schema() const noexcept {
    return R"({
  "type": "object",
  "x-mqb-traits": {"keeps_payload": true, "lease_option": "key"},
  "x-mqb-surface": {
    "summary": "Drops messages whose key was already delivered.",
    "common": ["key", "ttl", "store"],
    "examples": [{"options": {"key": "${payload:id}", "ttl": "1d", "store": "./seen"}}]
  },
  "description": "Passes one message per key and drops duplicates. A key is recorded only after the output has accepted its message.",
  "properties": {
    "store": {"x-mqb-store": "dedup", "x-mqb-aliases": ["sled_path"], "description": "The store for the keys: a directory path or a store URL (see docs/components/stores.md)."},
    "ttl": {"type": "string", "x-mqb-duration": 1000, "minimum": 1000, "maximum": 4000000000000, "description": "How long a key is remembered after its message was delivered."},
    "key": {"type": "string", "x-mqb-template": true, "description": "A template that gives the deduplication key. A message that lacks one of its values fails. If it is unset, the message id is the key."},
    "replay_response": {"type": "boolean", "default": false, "description": "Replies to a duplicate request with the stored reply to the first one."}
  },
  "required": ["store", "ttl"],
  "additionalProperties": false
})";
}

std::vector<failure> deduplication_factory::mistakes(std::string_view config) const {
    std::vector<failure> out;
    (void)config_part{config, out}.key_template();
    return out;
}

// What is delivered does not come again, even from a source that would give it: an output has to make it last.
result<promises> deduplication_factory::promise(std::string_view config, side which, promises inner) const {
    inner.flags |= promises::keeps_position;
    return stateful_factory::promise(config, which, inner);
}

middleware_factory::footprint deduplication_factory::footprint_of(std::string_view) const {
    return {0,
            "if the store is persistent and the keys are stable across restarts, redelivered messages are dropped, except those that were "
            "being sent"};
}

boost::asio::awaitable<result<std::unique_ptr<consumer>>> deduplication_factory::wrap(instance_context context, std::string config,
                                                                                      consumer& inner) {
    std::vector<failure> none;
    const config_part all{config, none};
    const deduplication_consumer::rules how{all.key_template(), all.count("ttl") * 1'000'000,
                                            all.truth("replay_response", false) && (context.inner.dispositions & bit(disposition::reply))};
    attachments with;
    auto making = with.make_store(context, "/store");
    const auto made = co_await std::move(making);
    if (!made) co_return made.error();
    co_return std::unique_ptr<consumer>{std::make_unique<deduplication_consumer>(inner, context, std::move(with), how)};
}

}  // namespace mqb::core
