# http: a server for HTTP/1.1 and HTTP/2, and a client that sends, polls and reads server-sent events.
find_package(CURL 7.87 QUIET)
mqb_plugin_needs(http CURL_FOUND "libcurl (Debian: libcurl4-openssl-dev)")
find_package(PkgConfig QUIET)
pkg_check_modules(nghttp2 QUIET IMPORTED_TARGET libnghttp2)
mqb_plugin_needs(http nghttp2_FOUND "nghttp2 (Debian: libnghttp2-dev)")
find_package(boost_url ${Boost_VERSION} CONFIG QUIET)
mqb_plugin_needs(http boost_url_FOUND "Boost.URL (Debian 12: libboost-url1.81-dev)")
mqb_add_room(sdk/lib/net)
mqb_add_room(sdk/lib/http_sink)
mqb_add_room(sdk/lib/http_pages)
mqb_add_room(sdk/lib/formats)

mqb_add_plugin(http SURFACE surface.json LIBS mqb::net mqb::http_sink mqb::http_pages mqb::codec mqb::formats PkgConfig::nghttp2 Boost::json SOURCES
    body_digest.cpp body_format.cpp body_reader.cpp config.cpp content_coding.cpp credentials.cpp header_reader.cpp mapping.cpp plugin.cpp
    client/allowed_hosts.cpp
    client/batch_writer.cpp client/event_position.cpp client/publisher.cpp client/request_builder.cpp client/response_relay.cpp
    client/paged_source.cpp client/saved_schema.cpp client/unread_pages.cpp client/url_source.cpp
    server/access.cpp server/exchange.cpp server/http1_connection.cpp server/http2_connection.cpp server/listener.cpp server/reply.cpp
    server/formatted_request.cpp server/itemized_request.cpp
    server/request_source.cpp server/service.cpp server/signature.cpp server/streamed_request.cpp server/whole_request.cpp)
target_include_directories(plugin_http PRIVATE .)

if(COMMAND mqb_add_test)
    mqb_add_test(http_unit SINGLE_THREADED LABEL unit LIBS mqb::sdk
        SOURCES ../../sdk/lib/http_pages/item_splitter.cpp ../../sdk/lib/http_pages/item_splitter_test.cpp
            ../../sdk/lib/http_sink/blame_pace_test.cpp ../../sdk/lib/http_sink/request_window_test.cpp)
    mqb_add_test(http_client_test LABEL unit LIBS mqb::http_client SOURCES ../../sdk/lib/http_client/client_test.cpp)
endif()
