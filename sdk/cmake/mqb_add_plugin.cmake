# mqb_add_plugin: builds, describes, installs and tests one plugin. For our own plugins and for everybody's.
#
#   mqb_add_plugin(NAME SOURCES a.cpp … [LIBS …] [SURFACE surface.json] [CONFORMANCE conformance.json] [OFFERS …] [NO_INSTALL] [STRICT]
#                  [ARCHIVE [BUNDLE library …]] [OLDEST_HOST version] [TESTED real_server|partly|stand_in|never|not_applicable])
#
# makes the target plugin_NAME: libmqb_NAME.so in MQB_PLUGIN_OUTPUT_DIR (else the build folder), with mqb_plugin_v1 as its only
# exported symbol, and beside it the index libmqb_NAME.json, which tells a host what the library offers without opening it. Both
# are installed to MQB_INSTALL_PKGLIBDIR/plugins. The sources may be C or C++. With CONFORMANCE, where tests are on and there is a mqbridge
# to run (the target, or MQBRIDGE_EXECUTABLE), the test conformance.NAME runs the kit. OFFERS is the index's list of names for a
# library that cannot be opened on the machine that builds it. NO_INSTALL: for plugins of tests.
# SURFACE embeds the file that <mqb/sdk/surface.hpp> offers. STRICT makes a method that the SDK cannot call an error instead of a warning.
# ARCHIVE adds the plugin to the target `archive`, which packs it with a page of its options, and with the libraries after BUNDLE.
# OLDEST_HOST, by default the SDK's version, and TESTED go into the index. docs/operate/managing-plugins.md describes these four.
include_guard(GLOBAL)

set(MQB_SDK_CMAKE_DIR "${CMAKE_CURRENT_LIST_DIR}" CACHE INTERNAL "Where mqb_add_plugin finds its tools")

# mqb_plugin_needs(NAME FOUND_VARIABLE "what to install")
#
# Does nothing if the variable is true. Otherwise it is an error, or, where MQB_OPTIONAL_PLUGINS is set, reports that the plugin is left
# out and returns from the calling CMakeLists.txt.
macro(mqb_plugin_needs name found what)
    if(NOT ${found})
        if(NOT MQB_OPTIONAL_PLUGINS)
            message(FATAL_ERROR "The plugin ${name} needs ${what}.")
        endif()
        message(STATUS "Leaving out the plugin ${name}: it needs ${what}.")
        return()
    endif()
endmacro()

# CMake would scan each C++23 source for modules, which takes time, and with Clang needs a further tool. A project can still ask for it.
function(mqb_skip_module_scan_ target)
    if(NOT DEFINED CMAKE_CXX_SCAN_FOR_MODULES)
        set_target_properties(${target} PROPERTIES CXX_SCAN_FOR_MODULES OFF)
    endif()
endfunction()

function(mqb_add_plugin name)
    cmake_parse_arguments(PARSE_ARGV 1 arg "NO_INSTALL;STRICT;ARCHIVE" "CONFORMANCE;SURFACE;OLDEST_HOST;TESTED" "SOURCES;LIBS;OFFERS;BUNDLE")
    if(arg_UNPARSED_ARGUMENTS OR NOT arg_SOURCES OR NOT name MATCHES "^[a-z][a-z0-9_]*$")
        message(FATAL_ERROR "mqb_add_plugin(${name}): the name must match [a-z][a-z0-9_]* and SOURCES is required; unknown arguments: '${arg_UNPARSED_ARGUMENTS}'")
    endif()
    if(DEFINED arg_TESTED AND NOT arg_TESTED MATCHES "^(real_server|partly|stand_in|never|not_applicable)$")
        message(FATAL_ERROR "mqb_add_plugin(${name}): TESTED must be real_server, partly, stand_in, never or not_applicable")
    endif()
    if(DEFINED arg_OLDEST_HOST AND NOT arg_OLDEST_HOST MATCHES "^[0-9]+(\\.[0-9]+)*$")
        message(FATAL_ERROR "mqb_add_plugin(${name}): OLDEST_HOST must be a version of mqbridge, such as 0.5.0")
    endif()
    if(DEFINED arg_BUNDLE AND NOT arg_ARCHIVE)
        message(FATAL_ERROR "mqb_add_plugin(${name}): BUNDLE puts libraries into the archive; add ARCHIVE")
    endif()
    if(NOT DEFINED arg_OLDEST_HOST)
        # The first is set in an author's project, and the second in mqbridge's own.
        set(sdk_versions ${mqbridge-sdk_VERSION} ${mqbridge_VERSION})
        list(POP_FRONT sdk_versions arg_OLDEST_HOST)
    endif()
    set(target plugin_${name})
    set(folder "${CMAKE_CURRENT_BINARY_DIR}")
    if(MQB_PLUGIN_OUTPUT_DIR)
        set(folder "${MQB_PLUGIN_OUTPUT_DIR}")
    endif()

    add_library(${target} MODULE ${arg_SOURCES})
    target_link_libraries(${target} PRIVATE mqb::sdk ${arg_LIBS})
    mqb_skip_module_scan_(${target})
    if(arg_STRICT)
        target_compile_definitions(${target} PRIVATE MQB_SDK_STRICT)
    endif()
    if(arg_SURFACE)
        get_filename_component(surface "${arg_SURFACE}" ABSOLUTE)
        set(embedded "${CMAKE_CURRENT_BINARY_DIR}/${target}_surface.cpp")
        add_custom_command(OUTPUT "${embedded}" DEPENDS "${surface}" VERBATIM
            COMMAND "${CMAKE_COMMAND}" "-DINPUT=${surface}" "-DOUTPUT=${embedded}" -P "${MQB_SDK_CMAKE_DIR}/embed_surface.cmake")
        set_source_files_properties("${embedded}" PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
        target_sources(${target} PRIVATE "${embedded}")
    endif()
    get_property(languages GLOBAL PROPERTY ENABLED_LANGUAGES)
    if("CXX" IN_LIST languages)
        target_compile_features(${target} PRIVATE cxx_std_23)
    endif()
    set_target_properties(${target} PROPERTIES
        OUTPUT_NAME mqb_${name} PREFIX lib SUFFIX .so
        LIBRARY_OUTPUT_DIRECTORY "${folder}"
        POSITION_INDEPENDENT_CODE ON
        C_VISIBILITY_PRESET hidden CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

    # Without the script GCC marks statics of templates as unique, and two plugins would share them.
    set(script "${CMAKE_CURRENT_BINARY_DIR}/${target}.version")
    file(CONFIGURE OUTPUT "${script}" CONTENT "{\n    global: mqb_plugin_v1;\n    local: *;\n};\n")
    target_link_options(${target} PRIVATE "LINKER:--version-script=${script}" "LINKER:--build-id=sha1")
    set_property(TARGET ${target} APPEND PROPERTY LINK_DEPENDS "${script}")
    # A sanitizer's own functions are found in the program only.
    string(TOUPPER "${CMAKE_BUILD_TYPE}" type)
    set(flags "${CMAKE_C_FLAGS} ${CMAKE_CXX_FLAGS} ${CMAKE_C_FLAGS_${type}} ${CMAKE_CXX_FLAGS_${type}}")
    if(NOT flags MATCHES "-fsanitize=")
        target_link_options(${target} PRIVATE "LINKER:-z,defs")
    endif()

    # The built library has room for the search paths of its installed and packed copies (library_file.cmake).
    set_property(TARGET ${target} PROPERTY BUILD_RPATH "$ORIGIN/lib" ${CMAKE_BUILD_RPATH} "$<TARGET_PROPERTY:${target},INSTALL_RPATH>")
    set_property(TARGET ${target} PROPERTY MQB_TESTED "${arg_TESTED}")
    if(NOT arg_NO_INSTALL)
        mqb_install_library_(${name})
    endif()
    set(index "${folder}/libmqb_${name}.json")
    if(CMAKE_CROSSCOMPILING AND NOT CMAKE_CROSSCOMPILING_EMULATOR)
        message(STATUS "mqb_add_plugin(${name}): cross-compiling, so no index is written; hosts open the library to see what it offers")
    else()
        mqb_index_tool_()
        add_dependencies(${target} mqb_plugin_index)
        set(indexer $<TARGET_FILE:mqb_plugin_index>)
        if(CMAKE_CROSSCOMPILING)
            list(PREPEND indexer ${CMAKE_CROSSCOMPILING_EMULATOR})
        endif()
        list(APPEND indexer "--oldest_host=${arg_OLDEST_HOST}" "--tested=$<TARGET_PROPERTY:${target},MQB_TESTED>")
        add_custom_command(TARGET ${target} POST_BUILD
            COMMAND "${CMAKE_COMMAND}" -E env "ASAN_OPTIONS=detect_leaks=0:verify_asan_link_order=0"
                ${indexer} $<TARGET_FILE:${target}> "${index}" ${arg_OFFERS}
            BYPRODUCTS "${index}" VERBATIM)
        if(NOT arg_NO_INSTALL)
            # Once more at the place of installation, where the library may have been stripped.
            install(CODE "
                set(mqb_installed \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${MQB_INSTALL_PKGLIBDIR}/plugins/libmqb_${name}\")
                set(ENV{ASAN_OPTIONS} detect_leaks=0:verify_asan_link_order=0)
                set(mqb_indexer \"${indexer}\")
                execute_process(COMMAND \${mqb_indexer} \"\${mqb_installed}.so\" \"\${mqb_installed}.json\" ${arg_OFFERS}
                    COMMAND_ERROR_IS_FATAL ANY)")
        endif()
    endif()

    if(arg_ARCHIVE)
        mqb_plugin_archive_(${name} "${indexer}" "${arg_BUNDLE}")
    endif()
    if(arg_CONFORMANCE)
        get_filename_component(config "${arg_CONFORMANCE}" ABSOLUTE)
        # At the end of everything, when it is known whether there is a host to run.
        cmake_language(EVAL CODE "cmake_language(DEFER DIRECTORY [[${CMAKE_SOURCE_DIR}]] CALL mqb_conformance_test_ [[${name}]] [[${config}]])")
    endif()
endfunction()

function(mqb_install_library_ name)
    set(target plugin_${name})
    install(FILES $<TARGET_FILE:${target}> DESTINATION "${MQB_INSTALL_PKGLIBDIR}/plugins")
    install(CODE "
        include([[${MQB_SDK_CMAKE_DIR}/library_file.cmake]])
        set(mqb_library \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${MQB_INSTALL_PKGLIBDIR}/plugins/libmqb_${name}.so\")
        if(NOT $<BOOL:$<TARGET_PROPERTY:${target},INSTALL_RPATH_USE_LINK_PATH>>)
            mqb_set_installed_search_path(\"\${mqb_library}\" [[$<TARGET_PROPERTY:${target},INSTALL_RPATH>]])
        endif()
        if(CMAKE_INSTALL_DO_STRIP)
            mqb_strip([[${CMAKE_STRIP}]] \"\${mqb_library}\")
        endif()")
endfunction()

# The program that writes indexes, built once in each project, in C or C++, whichever is there.
function(mqb_index_tool_)
    if(TARGET mqb_plugin_index)
        return()
    endif()
    set(source "${MQB_SDK_CMAKE_DIR}/index.c")
    get_property(languages GLOBAL PROPERTY ENABLED_LANGUAGES)
    if(NOT "C" IN_LIST languages)
        set(source "${CMAKE_BINARY_DIR}/mqb_plugin_index.cpp")
        file(COPY_FILE "${MQB_SDK_CMAKE_DIR}/index.c" "${source}" ONLY_IF_DIFFERENT)
    endif()
    add_executable(mqb_plugin_index "${source}")
    target_link_libraries(mqb_plugin_index PRIVATE mqb::plugin_api ${CMAKE_DL_LIBS})
    set_target_properties(mqb_plugin_index PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/tools" C_STANDARD 11 CXX_STANDARD 11)
endfunction()

# Keeps the directories of this machine out of __FILE__, in the plugin and in the SDK's components.
function(mqb_hide_source_paths_ target)
    get_target_property(sdk_headers mqb::plugin_api INTERFACE_INCLUDE_DIRECTORIES)
    get_property(components GLOBAL PROPERTY MQB_SDK_COMPONENTS)
    foreach(each IN LISTS target components)
        foreach(folder IN LISTS CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES sdk_headers MQB_SDK_SOURCE_DIR CMAKE_SOURCE_DIR CMAKE_BINARY_DIR)
            target_compile_options(${each} PRIVATE "-fmacro-prefix-map=${folder}/=")
        endforeach()
    endforeach()
endfunction()

function(mqb_plugin_archive_ name indexer bundle)
    mqb_hide_source_paths_(plugin_${name})
    if(bundle)
        # Unlike RUNPATH, RPATH also holds for the dependencies of the bundled libraries.
        target_link_options(plugin_${name} PRIVATE "LINKER:--disable-new-dtags")
    endif()
    add_custom_target(archive_${name} VERBATIM
        COMMAND "${CMAKE_COMMAND}" "-DLIBRARY=$<TARGET_FILE:plugin_${name}>" "-DSOURCE_DIR=${CMAKE_CURRENT_SOURCE_DIR}"
            "-DOUTPUT_DIR=${CMAKE_BINARY_DIR}" "-DPROCESSOR=${CMAKE_SYSTEM_PROCESSOR}" "-DHOST=${MQBRIDGE_EXECUTABLE}"
            "-DINDEXER=${indexer}" "-DBUNDLE=${bundle}" "-DSEARCH_PATH=$<TARGET_PROPERTY:plugin_${name},INSTALL_RPATH>"
            "-DSTRIP=${CMAKE_STRIP}" "-DOBJDUMP=${CMAKE_OBJDUMP}"
            -P "${MQB_SDK_CMAKE_DIR}/archive.cmake")
    add_dependencies(archive_${name} plugin_${name})
    if(NOT TARGET archive)
        add_custom_target(archive)
    endif()
    add_dependencies(archive archive_${name})
endfunction()

function(mqb_conformance_test_ name config)
    if(DEFINED MQB_BUILD_TESTS AND NOT MQB_BUILD_TESTS)
        return()
    endif()
    if(TARGET mqbridge)
        set(host $<TARGET_FILE:mqbridge>)
    elseif(MQBRIDGE_EXECUTABLE)
        set(host "${MQBRIDGE_EXECUTABLE}")
    else()
        return()
    endif()
    add_test(NAME conformance.${name} COMMAND ${host} conformance $<TARGET_FILE:plugin_${name}> --config "${config}")
    set_tests_properties(conformance.${name} PROPERTIES LABELS "conformance;plugin.${name}" TIMEOUT 900)
endfunction()
