# dropin: turns a manifest into a plugin, and checks plugin files, for the host and the conformance suite. It knows the ABI, and nothing of the child protocol.
add_library(mqb_dropin STATIC manifest.cpp preset.cpp search_path.cpp versions.cpp)
target_compile_features(mqb_dropin PUBLIC cxx_std_23)
target_include_directories(mqb_dropin PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>)
target_link_libraries(mqb_dropin PUBLIC mqb_plugin_api Boost::json PRIVATE mqb::base)
