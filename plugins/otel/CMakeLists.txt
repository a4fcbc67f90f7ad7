# otel: a span for each message, W3C trace context in its metadata, export by OTLP over HTTP.
find_package(CURL QUIET)
mqb_plugin_needs(otel CURL_FOUND "libcurl (Debian: libcurl4-openssl-dev)")
find_path(protozero_include protozero/pbf_writer.hpp)
mqb_plugin_needs(otel protozero_include "protozero (Debian: libprotozero-dev)")
mqb_add_room(sdk/lib/http_client)

mqb_add_plugin(otel SURFACE surface.json SOURCES config.cpp exporter.cpp partial_success.cpp plugin.cpp tracer.cpp LIBS mqb::payload mqb::http_client
    CONFORMANCE conformance.json)
target_include_directories(plugin_otel SYSTEM PRIVATE "${protozero_include}")

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(otlp_response RUNS 20000)
endif()
