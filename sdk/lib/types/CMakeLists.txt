# types: the logical types of payloads, for plugins and the built-in steps to link privately.
add_library(mqb_types STATIC notation.cpp plain_values.cpp type.cpp)
add_library(mqb::types ALIAS mqb_types)
target_include_directories(mqb_types PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_compile_features(mqb_types PUBLIC cxx_std_20)
target_link_libraries(mqb_types PUBLIC mqb::base PRIVATE mqb::sdk mqb::json)
set_target_properties(mqb_types PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

if(COMMAND mqb_add_test)
    mqb_add_test(types_library SINGLE_THREADED LABEL unit SOURCES types_test.cpp LIBS mqb_types)
endif()
