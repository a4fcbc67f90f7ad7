# mqbridge-connect-import: prints the routes that replace Kafka Connect connectors and MirrorMaker 2.
add_library(connect_import_base STATIC connector.cpp node.cpp properties.cpp providers.cpp text.cpp worker.cpp
    kafka/client.cpp kafka/endpoints.cpp kafka/pattern.cpp kafka/security.cpp
    reading/definition.cpp reading/document.cpp reading/java_properties.cpp reading/json.cpp reading/mirror_flows.cpp reading/yaml.cpp)
target_link_libraries(connect_import_base PUBLIC mqb::sdk Boost::json PRIVATE mqb::yaml)

add_library(connect_import STATIC import.cpp translators.cpp classes/defined.cpp
    connectors/elasticsearch.cpp connectors/mongodb.cpp connectors/s3.cpp
    connectors/debezium.cpp connectors/jdbc_sink.cpp connectors/jdbc_source.cpp connectors/sql_url.cpp
    connectors/file.cpp connectors/ibm_mq.cpp connectors/mirror_maker.cpp
    records/converters.cpp records/records.cpp records/transforms.cpp
)
set_source_files_properties(classes/defined.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON) # includes rows within a table
mqb_add_room(sdk/lib/connect)
target_link_libraries(connect_import PUBLIC connect_import_base PRIVATE mqb::connect)
# The program runs once on a small file, so optimising it would only lengthen the build.
target_compile_options(connect_import_base PUBLIC -O0)

add_executable(mqbridge-connect-import main.cpp)
target_link_libraries(mqbridge-connect-import PRIVATE connect_import)
add_dependencies(plugin_kafka mqbridge-connect-import)
install(TARGETS mqbridge-connect-import RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}")

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(connect_import RUNS 20000 LIBS connect_import mqb::yaml)
endif()
