// pool: the connections to one deployment. A client of libmongoc is for one thread, so each is taken from here (case C049).
#pragma once

#include "config.hpp"

#include <mqb/sdk/broker/endpoint.hpp>

#include <mongoc/mongoc.h>

namespace mqb::mongodb {

// mongodb://HOST/DATABASE/COLLECTION?OPTIONS; what it does not name is empty.
struct collection_url {
    std::string url, database, collection;  // url: without the collection
    // Throws bad_config.
    static collection_url read(const std::string& text);
};

// Threads: [any]. Errors: bad_config.
class pool {
public:
    // is_shared: one for all that have the same URL and login.
    static std::shared_ptr<pool> of(const std::string& url, const broker::settings& with, bool is_shared);
    static void check_url(const std::string& url, const broker::settings& with);

    pool(const std::string& url, const broker::settings& with);
    mongoc_client_pool_t* get() const noexcept { return handle_.get(); }
    const std::string& servers() const noexcept { return servers_; }
    // Its connections may have lost their login, so of() does not share it any more.
    void retire() noexcept { is_retired_ = true; }

private:
    void set_tls(mongoc_uri_t* in, const broker::tls_settings& tls);

    std::atomic<bool> is_retired_ = false;
    std::string servers_;
    broker::owned<FILE, std::fclose> certificate_;  // with its key, in memory: the library takes them only in one file
    broker::owned<mongoc_client_pool_t, mongoc_client_pool_destroy> handle_;
};

}  // namespace mqb::mongodb
