# step: the base of a step that handles one message at a time. It is a component of the installed SDK, and the step template uses it.
mqb_add_room(sdk/lib/stateful)
add_library(mqb_step STATIC consumer.cpp processor.cpp publisher.cpp runner.cpp state.cpp)
add_library(mqb::step ALIAS mqb_step)
target_link_libraries(mqb_step PUBLIC mqb::payload mqb::stateful)
set_target_properties(mqb_step PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
