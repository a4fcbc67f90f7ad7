# aws: signed requests to AWS services, and the credentials for them, for linking privately.
find_package(OpenSSL REQUIRED)
find_package(pugixml REQUIRED)
mqb_add_room(sdk/lib/http_client)
mqb_add_room(sdk/lib/support)
add_library(mqb_aws STATIC credentials.cpp endpoints.cpp profile.cpp service.cpp signature.cpp transport.cpp)
add_library(mqb::aws ALIAS mqb_aws)
target_link_libraries(mqb_aws PUBLIC mqb::http_client mqb::support pugixml::pugixml OpenSSL::Crypto)
set_target_properties(mqb_aws PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

if(COMMAND mqb_add_test)
    mqb_add_test(aws_unit SINGLE_THREADED LABEL unit LIBS mqb::aws SOURCES endpoints_test.cpp signature_test.cpp)
endif()
