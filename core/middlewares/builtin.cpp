#include "core/middlewares/builtin.hpp"

#include "core/middlewares/buffer/buffer.hpp"
#include "core/middlewares/cookie_jar/cookie_jar.hpp"
#include "core/middlewares/dlq.hpp"
#include "core/middlewares/filter.hpp"
#include "core/middlewares/id.hpp"
#include "core/middlewares/loop_guards.hpp"
#include "core/middlewares/metadata.hpp"
#include "core/middlewares/pacing/delay.hpp"
#include "core/middlewares/pacing/limiter.hpp"
#include "core/middlewares/random_panic.hpp"
#include "core/middlewares/retry/retry.hpp"
#include "core/middlewares/timeout.hpp"
#include "core/middlewares/transform/transform.hpp"
#include "core/stateful/aggregate.hpp"
#include "core/stateful/deduplication.hpp"
#include "core/stateful/lookup.hpp"
#include "core/stateful/weak_join.hpp"
#include "core/steps/keyed_step_builder.hpp"

namespace mqb::core {

void add_builtin(CustomMiddlewareFactory& middlewares) {
    middlewares.builder = make_keyed_step_builder();
    middlewares.add("retry", std::make_shared<retry_factory>());
    middlewares.add("dlq", std::make_shared<dlq_factory>());
    middlewares.add("filter", std::make_shared<filter_factory>());
    middlewares.add("id", std::make_shared<id_factory>());
    middlewares.add("metadata", std::make_shared<metadata_factory>());
    middlewares.add("echo_guard", std::make_shared<echo_guard_factory>());
    middlewares.add("hop_limit", std::make_shared<hop_limit_factory>());
    middlewares.add("transform", std::make_shared<transform_factory>());
    middlewares.add("limiter", std::make_shared<limiter_factory>());
    middlewares.add("delay", std::make_shared<delay_factory>());
    middlewares.add("buffer", std::make_shared<buffer_factory>());
    middlewares.add("random_panic", std::make_shared<random_panic_factory>());
    middlewares.add("timeout", std::make_shared<timeout_factory>());
#ifndef MQB_QUICK_START
    middlewares.add("cookie_jar", std::make_shared<cookie_jar_factory>());
    middlewares.add("aggregate", std::make_shared<aggregate_factory>());
    middlewares.add("deduplication", std::make_shared<deduplication_factory>());
    middlewares.add("lookup", std::make_shared<lookup_factory>());
    middlewares.add("weak_join", std::make_shared<weak_join_factory>());
#endif
}

}  // namespace mqb::core
