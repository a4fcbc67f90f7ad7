# kubernetes: a coordinator that keeps the leases of exclusive routes in Kubernetes.
find_package(CURL 7.87 QUIET)
mqb_plugin_needs(kubernetes CURL_FOUND "libcurl (Debian: libcurl4-openssl-dev)")
mqb_add_room(sdk/lib/http_client)

mqb_add_plugin(kubernetes LIBS mqb::http_client Boost::json SOURCES plugin.cpp)
