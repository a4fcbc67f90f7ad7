# code_page: converts text between IBM's code pages, for plugins to link privately.
add_library(mqb_code_page STATIC code_page.cpp)
add_library(mqb::code_page ALIAS mqb_code_page)
target_include_directories(mqb_code_page PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_compile_features(mqb_code_page PUBLIC cxx_std_23)
target_link_libraries(mqb_code_page PRIVATE mqb::base)
set_target_properties(mqb_code_page PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

if(COMMAND mqb_add_test)
    mqb_add_test(code_pages SINGLE_THREADED LABEL unit SOURCES code_page_test.cpp LIBS mqb_code_page)
endif()
