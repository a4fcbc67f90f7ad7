# crash: says in which plugin library, and where in it, a process has crashed, for the host and the conformance suite.
add_library(mqb_crash STATIC build_id.cpp crash_site.cpp library_ranges.cpp)
target_compile_features(mqb_crash PUBLIC cxx_std_23)
target_include_directories(mqb_crash PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>)
target_link_libraries(mqb_crash PRIVATE mqb::base)
