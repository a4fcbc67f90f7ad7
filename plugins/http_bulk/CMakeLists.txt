# http_bulk: search engines and other HTTP APIs that take or return many JSON documents in one request.
find_package(CURL 7.87 QUIET)
mqb_plugin_needs(http_bulk CURL_FOUND "libcurl (Debian: libcurl4-openssl-dev)")
find_package(boost_url ${Boost_VERSION} CONFIG QUIET)
mqb_plugin_needs(http_bulk boost_url_FOUND "Boost.URL (Debian 12: libboost-url1.81-dev)")
find_package(pugixml QUIET)
mqb_plugin_needs(http_bulk pugixml_FOUND "pugixml (Debian: libpugixml-dev)")
foreach(library IN ITEMS aws changes http_auth http_pages http_sink)
    mqb_add_room(sdk/lib/${library})
endforeach()

# The readers of responses, which the fuzzer links too.
add_library(mqb_http_bulk_results STATIC json.cpp query/answers.cpp write/results.cpp
    elasticsearch/document_id.cpp elasticsearch/document_scanner.cpp elasticsearch/responses.cpp)
target_include_directories(mqb_http_bulk_results PUBLIC .)
target_link_libraries(mqb_http_bulk_results PUBLIC mqb::changes mqb::json)
set_target_properties(mqb_http_bulk_results PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(http_bulk SURFACE surface.json LIBS mqb_http_bulk_results mqb::aws mqb::changes mqb::http_auth mqb::http_pages mqb::http_sink mqb::json
    SOURCES config.cpp late_writes.cpp list_batch.cpp plugin.cpp request_settings.cpp
    elasticsearch/bulk_request.cpp elasticsearch/config.cpp elasticsearch/journal.cpp elasticsearch/mapping_check.cpp
    elasticsearch/alias_check.cpp elasticsearch/sink.cpp elasticsearch/write_mapper.cpp
    presets/presets.cpp query/batch.cpp read/consumer.cpp
    write/batch.cpp write/encoder.cpp write/settings.cpp)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(bulk_results RUNS 10000 LIBS mqb_http_bulk_results)
    mqb_add_fuzz(elasticsearch RUNS 10000 LIBS mqb_http_bulk_results)
endif()
