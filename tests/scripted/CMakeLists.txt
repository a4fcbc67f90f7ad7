# scripted: a publisher and a replying consumer that answer as a script says.
add_library(mqb_scripted STATIC EXCLUDE_FROM_ALL scripted.cpp)
target_include_directories(mqb_scripted PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(mqb_scripted PUBLIC mqb::core)

mqb_add_test(scripted_endpoints SINGLE_THREADED LABEL shapes SOURCES scripted_test.cpp LIBS mqb_scripted TIMEOUT 30)

# The same as a plugin, for routes of the real program.
mqb_add_plugin(scripted NO_INSTALL CONFORMANCE plugin/conformance.json
    SOURCES plugin/consumer.cpp plugin/plugin.cpp plugin/publisher.cpp plugin/script.cpp)
