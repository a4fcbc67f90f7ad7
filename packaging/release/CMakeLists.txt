# The two libraries that bundle.py adds to a release; see defaults.h. The target bundle_defaults builds both.
find_package(CURL QUIET)
if(NOT CURL_FOUND)
    return()
endif()
add_library(defaults SHARED defaults.c)
target_compile_definitions(defaults PRIVATE _GNU_SOURCE)
add_library(curl_defaults SHARED curl_defaults.c)
target_link_libraries(curl_defaults PRIVATE defaults CURL::libcurl)
set_target_properties(defaults curl_defaults PROPERTIES
    C_VISIBILITY_PRESET default LINK_OPTIONS "LINKER:-z,relro,-z,now" LIBRARY_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")
add_custom_target(bundle_defaults DEPENDS defaults curl_defaults)
