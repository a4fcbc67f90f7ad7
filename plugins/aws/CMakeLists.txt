# aws: SQS as input and output, and SNS as output.
find_package(CURL 7.87 QUIET)
mqb_plugin_needs(aws CURL_FOUND "libcurl (Debian: libcurl4-openssl-dev)")
find_package(pugixml QUIET)
mqb_plugin_needs(aws pugixml_FOUND "pugixml (Debian: libpugixml-dev)")
mqb_add_room(sdk/lib/aws)

mqb_add_plugin(aws SURFACE surface.json LIBS mqb::aws Boost::json SOURCES
    config.cpp consumer.cpp entry.cpp parameters.cpp plugin.cpp publisher.cpp sns.cpp sqs.cpp)
