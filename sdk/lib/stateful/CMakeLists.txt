# stateful: what the middlewares that keep state in a store have in common, for plugins to link privately.
add_library(mqb_stateful STATIC input_middleware.cpp store_client.cpp)
add_library(mqb::stateful ALIAS mqb_stateful)
target_include_directories(mqb_stateful PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(mqb_stateful PUBLIC mqb::sdk)
set_target_properties(mqb_stateful PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
