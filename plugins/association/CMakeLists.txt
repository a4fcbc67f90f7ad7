# association: requests and replies between two brokers, with a connection index in a store, and the MessageQ to IBM MQ mapping.
mqb_add_plugin(association SURFACE surface.json SOURCES
    connection_index.cpp control.cpp operations.cpp plugin.cpp replies.cpp requests.cpp standard_mapping.cpp qmb/mapping.cpp)

add_library(qmb_import STATIC qmb/import/association_file.cpp qmb/import/c_header.cpp qmb/import/header_numbers.cpp
    qmb/import/route_file.cpp)
target_link_libraries(qmb_import PUBLIC mqb::sdk)
add_executable(mqbridge-qmb-import qmb/import/main.cpp)
target_link_libraries(mqbridge-qmb-import PRIVATE qmb_import)
add_dependencies(plugin_association mqbridge-qmb-import)
install(TARGETS mqbridge-qmb-import RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}")

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(associations LIBS qmb_import $<TARGET_OBJECTS:plugin_association>)
    mqb_add_fuzz(qmb_header RUNS 20000 LIBS qmb_import)
endif()
