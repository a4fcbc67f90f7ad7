# cli: the program mqbridge: the table of commands, their options, `run` and `check`. mqb_host is all of it but main().
get_property(tool_sources TARGET mqb_tools PROPERTY MQB_UNBUILT_SOURCES)
get_property(tool_names TARGET mqb_tools PROPERTY MQB_NAMES)
list(JOIN tool_names "\",\"" tool_names)
add_library(mqb_host STATIC
    check.cpp
    check_connect.cpp
    check_coordinator.cpp
    check_partner.cpp
    command_line.cpp
    command_table.cpp
    mistyped.cpp
    operator_options.cpp
    run.cpp
    shared_options.cpp
    tool_options.cpp
    ${tool_sources})
target_compile_definitions(mqb_host PRIVATE MQB_VERSION="${PROJECT_VERSION}" MQB_BUILT_TOOLS="${tool_names}")
target_link_libraries(mqb_host PUBLIC mqb_tools)

add_executable(mqbridge main.cpp)
target_link_libraries(mqbridge PRIVATE mqb_host mqb::allocator)
if(MQB_MIMALLOC)
    target_sources(mqbridge PRIVATE allocation.cpp)
    target_link_libraries(mqbridge PRIVATE mimalloc)
    set_source_files_properties(allocation.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endif()
if(TARGET mqbridge-conformance)
    add_dependencies(mqbridge mqbridge-conformance)
endif()

# Man pages and completion scripts: the program writes them from its own options.
if(NOT CMAKE_CROSSCOMPILING AND NOT MQB_QUICK_START)
    set(manual "${PROJECT_BINARY_DIR}/manual")
    add_custom_command(OUTPUT "${manual}/made"
        COMMAND "${CMAKE_COMMAND}" -E rm -rf "${manual}"
        COMMAND mqbridge manual files --output "${manual}"
        COMMAND "${CMAKE_COMMAND}" -E touch "${manual}/made"
        DEPENDS mqbridge
        VERBATIM)
    add_custom_target(manual ALL DEPENDS "${manual}/made")
    install(DIRECTORY "${manual}/man/" DESTINATION "${CMAKE_INSTALL_MANDIR}/man1" OPTIONAL)
    install(FILES "${manual}/completion/mqbridge" DESTINATION "${CMAKE_INSTALL_DATADIR}/bash-completion/completions" OPTIONAL)
    install(FILES "${manual}/completion/_mqbridge" DESTINATION "${CMAKE_INSTALL_DATADIR}/zsh/site-functions" OPTIONAL)
    install(FILES "${manual}/completion/mqbridge.fish" DESTINATION "${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d" OPTIONAL)
endif()
