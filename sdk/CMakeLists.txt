# base: text, URLs, times, decimals and files, in include/mqb/base. It needs only the standard library and POSIX, so core and the host use it too.
add_library(mqb_base INTERFACE)
add_library(mqb::base ALIAS mqb_base)
target_include_directories(mqb_base INTERFACE $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include> $<INSTALL_INTERFACE:include>)
target_compile_features(mqb_base INTERFACE cxx_std_23)

# sdk: for plugin authors. Headers only; mqb_add_plugin() is in cmake/.
add_library(mqb_sdk INTERFACE)
add_library(mqb::sdk ALIAS mqb_sdk)
target_include_directories(mqb_sdk INTERFACE
    $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include> $<INSTALL_INTERFACE:include>)
target_link_libraries(mqb_sdk INTERFACE mqb_plugin_api)
set_target_properties(mqb_sdk PROPERTIES EXPORT_NAME sdk)
# Clang gives up early on what the compiler makes of a list of options: the JSON Schema.
target_compile_options(mqb_sdk INTERFACE $<$<COMPILE_LANG_AND_ID:CXX,Clang,AppleClang>:-fconstexpr-steps=50000000>)
