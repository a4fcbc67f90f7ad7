# admin: serves metrics, health checks and the live page.
find_package(boost_url ${Boost_VERSION} CONFIG QUIET)
mqb_plugin_needs(admin boost_url_FOUND "Boost.URL (Debian 12: libboost-url1.81-dev)")
mqb_add_room(sdk/lib/net)

# The page's files are compiled into the library.
file(GLOB page CONFIGURE_DEPENDS page/*.html page/*.css page/*.js)
set(embedded_page "${CMAKE_CURRENT_BINARY_DIR}/page_files.cpp")
add_custom_command(OUTPUT "${embedded_page}" DEPENDS ${page} embed_page.cmake VERBATIM
    COMMAND "${CMAKE_COMMAND}" "-DFILES=${page}" "-DOUTPUT=${embedded_page}" -P "${CMAKE_CURRENT_SOURCE_DIR}/embed_page.cmake")
set_source_files_properties("${embedded_page}" PROPERTIES
    SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS -Wno-overlength-strings)

mqb_add_plugin(admin LIBS mqb::net Boost::json
    SOURCES access.cpp api.cpp exposition.cpp plugin.cpp public_status.cpp readiness.cpp server.cpp "${embedded_page}")
target_include_directories(plugin_admin PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")
