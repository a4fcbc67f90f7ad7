#include "uploader.hpp"

#include <mqb/sdk/thread.hpp>

namespace mqb::object_store {

uploader::uploader(sdk::host_ref host, const config& options, bool drains)
    : host_(host), config_(options), connections_(options.concurrency) {
    for (connection& link : connections_) link.state.drains = drains;
}

void uploader::open() { store_of(connections_.front()).check_reachable(); }

void uploader::close() noexcept {
    for (connection& link : connections_) link.store.reset();
}

void uploader::interrupt() noexcept {
    is_interrupted_ = true;
    for (connection& link : connections_) link.state.is_interrupted = true;
}

bucket& uploader::store_of(connection& link) {
    if (!link.store) link.store = open_bucket(host_, config_, location("url", config_.url), link.state);
    return *link.store;
}

void uploader::run(std::span<upload> uploads) {
    next_upload_ = 0;
    has_failed_ = false;
    is_interrupted_ = false;
    connection& first = connections_.front();
    const std::size_t count = std::min(uploads.size(), connections_.size());
    std::vector<std::thread> threads;
    threads.reserve(count);
    for (std::size_t index = 1; index < count; ++index) {
        connection& link = connections_[index];
        link.state.has_logged_in |= first.state.has_logged_in;
        link.state.clock_offset = first.state.clock_offset;
        try {
            threads.push_back(sdk::start_thread([this, &link, uploads] { work(link, uploads); }));
        } catch (const std::exception&) {
            break;  // the other threads take its share
        }
    }
    work(first, uploads);
    for (std::thread& thread : threads) thread.join();
}

void uploader::work(connection& link, std::span<upload> uploads) {
    while (!has_failed_) {
        const std::size_t index = next_upload_++;
        if (index >= uploads.size()) return;
        upload& object = uploads[index];
        try {
            if (is_interrupted_) throw sdk::disconnected("the upload was cancelled");
            if (object.content)
                store_of(link).put(object.key, object.content);
            else
                store_of(link).erase(object.key);
            object.content.reset();
            object.is_stored = true;
        } catch (const sdk::failure& error) {
            object.error = error;  // keeps its class
        } catch (const std::exception& error) { object.error = sdk::disconnected(error.what()); }
        if (!object.error || object.error->answer == sdk::status::rejected) continue;
        const bool may_concern_prefix = object.error->answer == sdk::status::bad_config && config_.key_prefix.has_tokens();
        if (!may_concern_prefix || object.has_positions) has_failed_ = true;
    }
}

}  // namespace mqb::object_store
