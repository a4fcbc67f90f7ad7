# Sets mqb_protobuf_library to the target of libprotobuf 3.21 or later, or to nothing.
# The releases on Abseil always have a CMake package, and their pkg-config files take minutes to resolve with some implementations.
set(mqb_protobuf_library "")
find_package(protobuf CONFIG QUIET)
if(protobuf_FOUND AND protobuf_VERSION VERSION_GREATER_EQUAL 3.21)
    set(mqb_protobuf_library protobuf::libprotobuf)
else()
    find_package(PkgConfig QUIET)
    pkg_check_modules(protobuf_json_library QUIET IMPORTED_TARGET protobuf>=3.21)
    if(protobuf_json_library_FOUND)
        set(mqb_protobuf_library PkgConfig::protobuf_json_library)
    endif()
endif()
