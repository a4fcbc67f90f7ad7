# Installing: the program, and two CMake packages. mqbridge-sdk is for plugin authors (mqb::plugin_api, mqb::sdk, mqb::support, mqb_add_plugin());
# mqbridge is for applications that embed routes (mqb::embedding). mqb_add_plugin installs each plugin.
include_guard(GLOBAL)
include(CMakePackageConfigHelpers)

set(mqb_cmake_dir "${CMAKE_INSTALL_LIBDIR}/cmake")
set(mqb_sdk_source_dir "${CMAKE_INSTALL_DATADIR}/mqbridge/sdk")

# Moves `targets` into the export set `set` under the name mqb::NAME; skips what a build tree does not have.
function(mqb_export set)
    foreach(target IN LISTS ARGN)
        if(TARGET ${target})
            string(REGEX REPLACE "^mqb_" "" name ${target})
            set_target_properties(${target} PROPERTIES EXPORT_NAME ${name})
            install(TARGETS ${target} EXPORT ${set} ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}" COMPONENT development)
        endif()
    endforeach()
endfunction()

# Writes the package `package` around its export set. A release satisfies a request for an earlier one.
function(mqb_install_package package)
    set(folder "${mqb_cmake_dir}/${package}")
    configure_package_config_file("${PROJECT_SOURCE_DIR}/cmake/${package}-config.cmake.in" "${PROJECT_BINARY_DIR}/${package}-config.cmake"
        INSTALL_DESTINATION "${folder}" PATH_VARS mqb_sdk_source_dir NO_SET_AND_CHECK_MACRO)
    write_basic_package_version_file("${PROJECT_BINARY_DIR}/${package}-config-version.cmake" COMPATIBILITY AnyNewerVersion ${ARGN})
    install(FILES "${PROJECT_BINARY_DIR}/${package}-config.cmake" "${PROJECT_BINARY_DIR}/${package}-config-version.cmake"
        DESTINATION "${folder}" COMPONENT development)
    install(EXPORT ${package} NAMESPACE mqb:: FILE ${package}-targets.cmake DESTINATION "${folder}" COMPONENT development)
endfunction()

# Installs the sources that sdk/cmake/mqb_sdk_components.cmake compiles. Of net, these are only the files that the components use.
function(mqb_install_sdk_components)
    set(root "${PROJECT_SOURCE_DIR}/sdk/lib")
    set(patterns codec/* conversion/* formats/* formats/*/* http_client/* http_sink/* json/* payload/* step/* tcp/* types/*
        stateful/input_middleware stateful/store_client
        net/client_socket net/credential_names net/file_watch net/headers net/revocation net/secret_watch net/settings net/tls)
    list(TRANSFORM patterns PREPEND "${root}/")
    list(TRANSFORM patterns APPEND ".[ch]pp")
    file(GLOB files RELATIVE "${root}" ${patterns})
    list(FILTER files EXCLUDE REGEX "_test\\.|/test_")
    list(APPEND files changes/markers.hpp mirror/marker.hpp)  # for payload
    list(APPEND files stateful/duration.hpp)  # for support
    foreach(file IN LISTS files)
        get_filename_component(folder "${file}" DIRECTORY)
        set(destination "${mqb_sdk_source_dir}")
        if(file MATCHES "\\.hpp$")
            set(destination "${CMAKE_INSTALL_INCLUDEDIR}/mqb/lib")
        endif()
        install(FILES "${root}/${file}" DESTINATION "${destination}/${folder}" COMPONENT development)
    endforeach()
endfunction()

# Installs the licences of the libraries that packages/library.sh built for a plugin.
function(mqb_install_static_licenses plugin)
    mqb_manifest_field(${plugin} Package package)
    set(component plugin_${plugin})
    if(package STREQUAL "mqbridge")
        set(component runtime)
    endif()
    mqb_manifest_field(${plugin} Static-Libraries static)
    mqb_manifest_field(${plugin} Shared-Libraries shared)
    separate_arguments(libraries UNIX_COMMAND "${static} ${shared}")
    foreach(library IN LISTS libraries)
        if(MQB_STATIC_LIBRARIES AND EXISTS "${MQB_STATIC_LIBRARIES}/${library}/version")
            install(DIRECTORY "${MQB_STATIC_LIBRARIES}/${library}/licenses/"
                DESTINATION "${CMAKE_INSTALL_DOCDIR}/licenses/${library}" COMPONENT ${component})
        endif()
    endforeach()
endfunction()

if(TARGET mqbridge)
    install(TARGETS mqbridge RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}")
    install(FILES "${PROJECT_SOURCE_DIR}/packaging/mqbridge.service" DESTINATION lib/systemd/system)
    install(FILES "${PROJECT_SOURCE_DIR}/packaging/mqbridge.conf" DESTINATION lib/sysusers.d)
    install(FILES "${PROJECT_SOURCE_DIR}/packaging/monitoring/alerts.yml" "${PROJECT_SOURCE_DIR}/packaging/monitoring/dashboard.json"
        DESTINATION "${CMAKE_INSTALL_DATADIR}/mqbridge/monitoring")
endif()
install(FILES "${PROJECT_SOURCE_DIR}/LICENSE" "${PROJECT_SOURCE_DIR}/packaging/THIRD-PARTY-NOTICES" DESTINATION "${CMAKE_INSTALL_DOCDIR}")
foreach(plugin IN LISTS mqb_all_plugins)
    mqb_install_static_licenses(${plugin})
endforeach()

if(TARGET mqb_plugin_api AND TARGET mqb_sdk)
    mqb_export(mqbridge-sdk mqb_plugin_api mqb_base mqb_sdk mqb_support)
    install(DIRECTORY "${PROJECT_SOURCE_DIR}/sdk/lib/support"
        DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}/mqb/lib" COMPONENT development FILES_MATCHING PATTERN "*.hpp")
    install(DIRECTORY "${PROJECT_SOURCE_DIR}/plugin-api/include/" "${PROJECT_SOURCE_DIR}/sdk/include/"
        DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}" COMPONENT development FILES_MATCHING PATTERN "*.h" PATTERN "*.hpp")
    install(DIRECTORY "${PROJECT_SOURCE_DIR}/sdk/cmake/" DESTINATION "${mqb_cmake_dir}/mqbridge-sdk" COMPONENT development USE_SOURCE_PERMISSIONS)
    mqb_install_sdk_components()
    mqb_install_package(mqbridge-sdk ARCH_INDEPENDENT)

    if(TARGET mqb_core AND TARGET mqb_loading)
        mqb_export(mqbridge mqb_asio mqb_re2 mqb_yaml mqb_type_model mqb_engine mqb_expressions mqb_builtins mqb_core mqb_crash mqb_dropin mqb_loading mqb_state mqb_config mqb_running mqb_embedding)
        foreach(target IN ITEMS mqb_core mqb_loading mqb_state mqb_embedding)
            if(TARGET ${target})
                target_include_directories(${target} INTERFACE "$<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}/mqbridge>")
            endif()
        endforeach()
        install(SCRIPT "${CMAKE_CURRENT_LIST_DIR}/install_headers.cmake"
            CODE "mqb_install_reached_headers([[${PROJECT_SOURCE_DIR}]] [[${CMAKE_INSTALL_INCLUDEDIR}/mqbridge]])" COMPONENT development)
        mqb_install_package(mqbridge)
    endif()
endif()
