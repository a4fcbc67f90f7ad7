# stateful: what the middlewares that keep state in a store have in common, for plugins to link privately.
find_package(simdjson REQUIRED)
add_library(mqb_stateful STATIC input_middleware.cpp json_index.cpp store_client.cpp)
add_library(mqb::stateful ALIAS mqb_stateful)
target_include_directories(mqb_stateful PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(mqb_stateful PUBLIC mqb::sdk PRIVATE simdjson::simdjson)
set_target_properties(mqb_stateful PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
