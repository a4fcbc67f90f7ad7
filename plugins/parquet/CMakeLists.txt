# parquet: the Apache Parquet format, through the Apache Arrow libraries that arrow.sh downloads, or else the system's.
set(arrow_includes "")
if(MQB_STATIC_LIBRARIES AND EXISTS "${MQB_STATIC_LIBRARIES}/arrow/version")
    file(REAL_PATH "${MQB_STATIC_LIBRARIES}/arrow" arrow_prefix)
    file(GLOB arrow_libraries "${arrow_prefix}/lib/*.so.*")
    set(arrow_includes "${arrow_prefix}/include")
    # Installed before the plugin, which is loaded to write its index.
    install(FILES ${arrow_libraries} DESTINATION "${MQB_INSTALL_PKGLIBDIR}/arrow")
else()
    # Arrow's package matches only a request for its own major version.
    find_package(Parquet CONFIG QUIET)
    set(arrow_libraries "")
    if(TARGET Parquet::parquet_shared AND Parquet_VERSION VERSION_GREATER_EQUAL 25)
        set(arrow_libraries Parquet::parquet_shared Arrow::arrow_shared)
    endif()
    mqb_plugin_needs(parquet arrow_libraries "the shared libraries of Apache Arrow 25 or later with Parquet (or run ./dev setup parquet)")
endif()
add_library(arrow_parquet INTERFACE)
target_include_directories(arrow_parquet SYSTEM INTERFACE ${arrow_includes})
target_link_libraries(arrow_parquet INTERFACE ${arrow_libraries})
mqb_add_room(sdk/lib/formats)

add_subdirectory(reading)
add_subdirectory(writing)

mqb_add_plugin(parquet SOURCES plugin.cpp LIBS parquet_reading parquet_writing CONFORMANCE conformance.json)
if(arrow_includes)
    set_property(TARGET plugin_parquet APPEND PROPERTY INSTALL_RPATH "$ORIGIN/../arrow")
endif()

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(parquet_rows RUNS 20000 LIBS parquet_writing)
    mqb_add_fuzz(parquet_file RUNS 20000 LIBS parquet_reading mqb::formats)
endif()
