# http_sink: the base of outputs that send batches over HTTP, for linking privately.
find_package(boost_url ${Boost_VERSION} CONFIG REQUIRED)
mqb_add_room(sdk/lib/codec)
mqb_add_room(sdk/lib/http_client)
mqb_add_room(sdk/lib/net)
add_library(mqb_http_sink STATIC authenticator.cpp batch.cpp circuit_breaker.cpp dispatcher.cpp failures.cpp isolation.cpp
    server_list.cpp session.cpp settings.cpp)
add_library(mqb::http_sink ALIAS mqb_http_sink)
target_link_libraries(mqb_http_sink PUBLIC mqb::codec mqb::http_client mqb::net)
set_target_properties(mqb_http_sink PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
