# etcd: a coordinator that keeps the leases of exclusive routes in etcd.
find_package(CURL 7.87 QUIET)
mqb_plugin_needs(etcd CURL_FOUND "libcurl (Debian: libcurl4-openssl-dev)")
mqb_add_room(sdk/lib/http_client)

mqb_add_plugin(etcd LIBS mqb::http_client Boost::json SOURCES plugin.cpp)
