#include "schema_cache.hpp"

#include <mqb/sdk/thread.hpp>

namespace mqb::schema_registry {

namespace {

using namespace std::chrono_literals;

std::string text_of(const schema_cache::key& name) {
    if (const auto* const source = std::get_if<derivation>(&name))
        return sdk::join("the derived ", source->part == record_parts::key ? "key" : "value", " schema",
                         source->topic.empty() ? "" : " of ", source->topic);
    const auto* const id = std::get_if<std::uint32_t>(&name);
    return id ? sdk::join("schema id ", *id) : sdk::join("subject \"", std::get<std::string>(name), '"');
}

registered_schema request_schema(registry_client& client, const schema_cache::key& name) {
    if (const auto* const id = std::get_if<std::uint32_t>(&name)) return client.by_id(*id);
    if (const auto* const subject = std::get_if<std::string>(&name)) return client.by_subject(*subject);
    return client.by_derivation(std::get<derivation>(name));
}

}  // namespace

schema_cache::schema_cache(sdk::host_ref host, const config& with)
    : host_(host), client_(with), capacity_(with.cache_size),
      refresh_(with.schema_file || with.version || with.connect_schema ? std::nullopt : std::optional(with.refresh)) {}

schema_cache::~schema_cache() {
    client_.stop();
    if (thread_.joinable()) thread_.join();
}

void schema_cache::begin_batch() {
    waited_ = {};
    is_resumed_ = std::exchange(has_timed_out_, false);
    evict();
}

const registered_schema& schema_cache::get(const key& wanted) {
    if (fetch_.valid() && is_fetched(0s) && index_.contains(fetching_)) finish_fetch();
    auto found = index_.find(wanted);
    const bool is_stale =
        found != index_.end() && found->second->expires != clock::time_point::max() && found->second->expires < clock::now();
    if (found == index_.end() || (is_stale && !found->second->schema.converter && !is_resumed_)) {
        fetch_now(wanted);
        found = index_.find(wanted);
    } else if (is_stale && found->second->schema.converter && (!fetch_.valid() || is_fetched(0s))) {
        // The known version stays in use meanwhile, and also if the registry is down.
        found->second->expires = clock::now() + std::min<clock::duration>(refresh_.value_or(10s), 10s);
        start_fetch(wanted);
    }
    entries_.splice(entries_.begin(), entries_, found->second);
    if (entries_.front().is_unusable) throw unusable_schema(entries_.front().problem);
    if (!entries_.front().schema.converter) throw invalid(entries_.front().problem);
    return entries_.front().schema;
}

bool schema_cache::recheck(const key& subject, std::string_view reason) {
    constexpr std::size_t max_lookups = 10;
    if (!refresh_) return false;
    const clock::duration pause = std::max<clock::duration>(1s, 10 * last_duration_);
    if (clock::now() - last_recheck_ > pause) rechecked_.clear();
    std::string refusal = sdk::join(text_of(subject), reason);
    if (rechecked_.size() >= max_lookups || rechecked_.contains(refusal)) return false;
    if (!fetch_.valid() || refusal_of_fetch_ != refusal) {
        if (fetch_.valid()) fetch_now(key(fetching_));  // its answer may predate the message
        start_fetch(subject);
        refusal_of_fetch_ = std::move(refusal);
    }
    fetch_now(subject);
    return true;
}

// A registry that is slow but works is waited for.
void schema_cache::wait_for_fetch() {
    const clock::duration patience = std::clamp<clock::duration>(2 * last_duration_, 500ms, 4s);
    const auto began = clock::now();
    const bool is_answered = is_fetched(std::min<clock::duration>(patience, 5s - waited_));
    waited_ += clock::now() - began;
    if (is_answered) return;
    has_timed_out_ = true;
    throw sdk::retry_later("schema_registry: ", text_of(fetching_), ": the registry has not answered yet");
}

void schema_cache::fetch_now(const key& wanted) {
    for (bool is_wanted = false; !is_wanted;) {
        if (!fetch_.valid()) start_fetch(wanted);
        wait_for_fetch();
        is_wanted = fetching_ == wanted;
        if (const std::string problem = finish_fetch(); is_wanted && !problem.empty())
            throw sdk::retry_later("schema_registry: ", text_of(wanted), ": ", problem);
    }
}

void schema_cache::start_fetch(const key& wanted) {
    if (thread_.joinable()) thread_.join();
    std::packaged_task<std::pair<registered_schema, clock::duration>()> task([this, wanted] {
        const auto began = clock::now();
        registered_schema schema = request_schema(client_, wanted);
        return std::pair(std::move(schema), clock::now() - began);
    });
    refusal_of_fetch_.clear();
    auto result = task.get_future();
    thread_ = sdk::start_thread(std::move(task));
    fetch_ = std::move(result);
    fetching_ = wanted;
}

std::string schema_cache::finish_fetch() {
    entry made{fetching_, {}, {}, clock::time_point::max()};
    try {
        std::tie(made.schema, last_duration_) = fetch_.get();
        if (refresh_ && std::holds_alternative<std::string>(fetching_)) made.expires = clock::now() + *refresh_;
    } catch (const invalid& error) {
        made.problem = sdk::join(text_of(fetching_), ": ", std::string_view(error.what()));
        made.expires = clock::now() + 2s;
    } catch (const unusable_schema& error) {
        made.problem = sdk::join(text_of(fetching_), " cannot be used: ", std::string_view(error.what()));
        made.expires = clock::now() + 2s;
        made.is_unusable = true;
    } catch (const sdk::failure& error) {
        if (std::exchange(last_problem_, error.what()) != error.what())
            host_.warning("schema_registry: ", text_of(fetching_), ": ", last_problem_);
        return last_problem_;
    }
    last_problem_.clear();
    if (!refusal_of_fetch_.empty()) {
        rechecked_.insert(refusal_of_fetch_);
        last_recheck_ = clock::now();
    }
    if (const auto old = index_.find(fetching_); old != index_.end()) entries_.erase(old->second);
    entries_.push_front(std::move(made));
    index_[fetching_] = entries_.begin();
    evict();
    return {};
}

void schema_cache::evict() {
    while (!is_resumed_ && entries_.size() > capacity_) {
        index_.erase(entries_.back().name);
        entries_.pop_back();
    }
}

}  // namespace mqb::schema_registry
