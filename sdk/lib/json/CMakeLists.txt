# json: reads and writes JSON payloads, for plugins to link privately.
add_library(mqb_json STATIC document.cpp path.cpp text.cpp tree.cpp)
add_library(mqb::json ALIAS mqb_json)
target_include_directories(mqb_json PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_compile_features(mqb_json PUBLIC cxx_std_23)
target_link_libraries(mqb_json PUBLIC mqb::sdk)
set_target_properties(mqb_json PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

if(COMMAND mqb_add_test)
    mqb_add_test(json_library SINGLE_THREADED LABEL unit SOURCES json_test.cpp LIBS mqb_json)
endif()
