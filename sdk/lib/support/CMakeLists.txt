# support: header-only helpers for endpoints that make blocking calls or save a position in a file.
add_library(mqb_support INTERFACE)
add_library(mqb::support ALIAS mqb_support)
target_include_directories(mqb_support INTERFACE "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(mqb_support INTERFACE mqb::sdk)
