# The message layer: the bytes of a delivery to a message, and back.
add_library(mqb_amqp1_message OBJECT
    body.cpp from_json.cpp options.cpp outline.cpp property.cpp reader.cpp requester.cpp scalar.cpp to_json.cpp value.cpp writer.cpp)
target_link_libraries(mqb_amqp1_message PUBLIC mqb::sdk mqb::json mqb::support)
set_target_properties(mqb_amqp1_message PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
if(COMMAND mqb_add_test)
    mqb_add_test(amqp1_message LABEL unit SOURCES message_test.cpp LIBS mqb_amqp1_message)
endif()
