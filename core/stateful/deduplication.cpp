#include "core/stateful/deduplication.hpp"

#include "core/stateful/deduplication_consumer.hpp"

namespace mqb::core {

std::string_view deduplication_factory::schema() const noexcept {
    return R"({
  "type": "object",
  "description": "lets one message of each key through; a key counts only when the output has taken its message",
  "properties": {
    "store": {"x-mqb-store": "dedup", "x-mqb-aliases": ["sled_path"], "description": "where keys are kept: the path of a folder, or a URL as docs/stores.md describes"},
    "ttl_seconds": {"type": "integer", "minimum": 1, "maximum": 4000000000, "description": "for how long after its delivery a key is known"},
    "key": {"type": "string", "x-mqb-template": true, "description": "what makes two messages the same; without it, and where a value of it is missing, the id of the message"},
    "replay_response": {"type": "boolean", "default": false, "description": "a request that comes again gets the reply of the first one"}
  },
  "required": ["store", "ttl_seconds"],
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
    return {0, "where its store and the keys outlive the process, it holds back all that comes again but what was being sent"};
}

boost::asio::awaitable<result<std::unique_ptr<consumer>>> deduplication_factory::wrap(instance_context context, std::string config,
                                                                                      consumer& inner) {
    std::vector<failure> none;
    const config_part all{config, none};
    const deduplication_consumer::rules how{all.key_template(), all.count("ttl_seconds") * 1'000'000'000,
                                            all.truth("replay_response", false) && (context.inner.dispositions & bit(disposition::reply))};
    attachments with;
    auto making = with.make_store(context, "/store");
    const auto made = co_await std::move(making);
    if (!made) co_return made.error();
    co_return std::unique_ptr<consumer>{std::make_unique<deduplication_consumer>(inner, context, std::move(with), how)};
}

}  // namespace mqb::core
