# runtime: what the program and embedding applications share: process limits, the thread pool, type lookup and the scrubber of secrets.
add_library(mqb_running STATIC process_limits.cpp required_plugins.cpp scrubber.cpp thread_pool.cpp type_lookup.cpp)
target_compile_features(mqb_running PUBLIC cxx_std_23)
target_link_libraries(mqb_running PUBLIC mqb_config mqb_loading mqb_state mqb_core)
