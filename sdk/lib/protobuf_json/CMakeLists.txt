# protobuf_json: Protobuf's JSON mapping for types that are known only at run time, for plugins to link privately.
find_package(PkgConfig REQUIRED)
pkg_check_modules(protobuf_json_library REQUIRED QUIET IMPORTED_TARGET protobuf>=3.21 protobuf<4)
add_library(mqb_protobuf_json STATIC encoder.cpp json_outline.cpp lenient_syntax.cpp printer.cpp scalars.cpp)
add_library(mqb::protobuf_json ALIAS mqb_protobuf_json)
target_include_directories(mqb_protobuf_json PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(mqb_protobuf_json PUBLIC mqb::sdk PkgConfig::protobuf_json_library)
set_target_properties(mqb_protobuf_json PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
