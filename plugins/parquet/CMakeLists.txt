# parquet: the Apache Parquet format, through the Apache Arrow libraries that arrow.sh downloads.
set(arrow_found OFF)
if(MQB_STATIC_LIBRARIES AND EXISTS "${MQB_STATIC_LIBRARIES}/arrow/version")
    set(arrow_found ON)
endif()
mqb_plugin_needs(parquet arrow_found "Apache Arrow (run ./dev setup parquet)")
file(REAL_PATH "${MQB_STATIC_LIBRARIES}/arrow" arrow_prefix)
file(GLOB arrow_libraries "${arrow_prefix}/lib/*.so.*")
add_library(arrow_parquet INTERFACE)
target_include_directories(arrow_parquet SYSTEM INTERFACE "${arrow_prefix}/include")
# libparquet exports an incompatible simdjson of its own, so the one that this plugin is compiled against must be found first.
find_package(simdjson REQUIRED)
target_link_options(arrow_parquet INTERFACE "LINKER:--push-state,--no-as-needed,$<TARGET_FILE:simdjson::simdjson>,--pop-state")
target_link_libraries(arrow_parquet INTERFACE ${arrow_libraries})
# Installed before the plugin, which is loaded to write its index.
install(FILES ${arrow_libraries} DESTINATION "${MQB_INSTALL_PKGLIBDIR}/arrow")
mqb_add_room(sdk/lib/formats)

add_subdirectory(reading)
add_subdirectory(writing)

mqb_add_plugin(parquet SOURCES plugin.cpp LIBS parquet_reading parquet_writing CONFORMANCE conformance.json)
set_target_properties(plugin_parquet PROPERTIES INSTALL_RPATH "$ORIGIN/../arrow")

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(parquet_rows RUNS 20000 LIBS parquet_writing)
    mqb_add_fuzz(parquet_file RUNS 20000 LIBS parquet_reading mqb::formats)
endif()
