# http_auth: the option `auth` for an http_sink session, for linking privately.
mqb_add_room(sdk/lib/aws)
mqb_add_room(sdk/lib/http_sink)
add_library(mqb_http_auth STATIC login.cpp settings.cpp sigv4.cpp)
add_library(mqb::http_auth ALIAS mqb_http_auth)
target_link_libraries(mqb_http_auth PUBLIC mqb::http_sink PRIVATE mqb::aws Boost::json)
set_target_properties(mqb_http_auth PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
