# CPack: one tarball with everything, and a Debian package for each install component. ./dev package builds both.
include_guard(GLOBAL)

set(CPACK_GENERATOR TGZ)
set(CPACK_PACKAGE_FILE_NAME "mqbridge-${PROJECT_VERSION}-${CMAKE_SYSTEM_NAME}-${CMAKE_SYSTEM_PROCESSOR}")
set(CPACK_PACKAGE_CONTACT "The mqbridge maintainers")
set(CPACK_STRIP_FILES ON)
set(CPACK_RESOURCE_FILE_LICENSE "${PROJECT_SOURCE_DIR}/LICENSE")
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_PRE_BUILD_SCRIPTS "${CMAKE_CURRENT_LIST_DIR}/package_runtime.cmake")
set(CPACK_MQB_COMPILER "${CMAKE_CXX_COMPILER}")
set(CPACK_MQB_RUNTIME_DIR "${MQB_INSTALL_PKGLIBDIR}/runtime")

# The bindings have their own package formats.
get_cmake_property(CPACK_COMPONENTS_ALL COMPONENTS)
list(REMOVE_ITEM CPACK_COMPONENTS_ALL node python)

set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION net)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)

set(CPACK_DEBIAN_RUNTIME_PACKAGE_NAME mqbridge)
set(CPACK_DEBIAN_RUNTIME_DESCRIPTION "The host, with the plugins that need no broker client.")
set(CPACK_DEBIAN_RUNTIME_PACKAGE_DEPENDS "passwd, tzdata")
set(CPACK_DEBIAN_RUNTIME_PACKAGE_RECOMMENDS ca-certificates)
foreach(script IN ITEMS postinst prerm postrm)
    list(APPEND CPACK_DEBIAN_RUNTIME_PACKAGE_CONTROL_EXTRA "${PROJECT_SOURCE_DIR}/packaging/debian/${script}")
endforeach()

set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME mqbridge-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEVELOPMENT_DESCRIPTION "The plugin SDK, and the static libraries and headers for embedding routes in an application.")
# Debian's compiler and CMake are too old, so the package names neither.
set(boost "${Boost_VERSION_MAJOR}.${Boost_VERSION_MINOR}")
string(JOIN ", " CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS "mqbridge (= ${PROJECT_VERSION})" make
    libboost${boost}-dev libboost-json${boost}-dev libre2-dev libsimdjson-dev libsqlite3-dev libssl-dev
    libyaml-cpp-dev)
# The libraries are for the SDK's optional components.
string(JOIN ", " CPACK_DEBIAN_DEVELOPMENT_PACKAGE_RECOMMENDS
    libboost-url${boost}-dev libbrotli-dev libcurl4-openssl-dev liblz4-dev libzstd-dev zlib1g-dev)

foreach(name IN LISTS mqb_all_plugins)
    string(TOUPPER "CPACK_DEBIAN_PLUGIN_${name}" prefix)
    mqb_manifest_field(${name} Package ${prefix}_PACKAGE_NAME)
    mqb_manifest_field(${name} Description ${prefix}_DESCRIPTION)
    mqb_manifest_field(${name} Recommends ${prefix}_PACKAGE_RECOMMENDS)
    set(${prefix}_PACKAGE_DEPENDS "mqbridge (>= ${PROJECT_VERSION})")
endforeach()

include(CPack)

add_subdirectory(packaging/release EXCLUDE_FROM_ALL)
