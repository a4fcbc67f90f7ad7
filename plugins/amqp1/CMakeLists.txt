# amqp1: AMQP 1.0, through the protocol engine of Qpid Proton C.
find_package(PkgConfig QUIET)
pkg_check_modules(proton QUIET libqpid-proton>=0.37)  # no imported target: Debian 12 names an include directory that does not exist
mqb_plugin_needs(amqp1 proton_FOUND "Qpid Proton C 0.37 or later (Debian: libqpid-proton11-dev)")
find_package(CURL 7.87 QUIET)
mqb_plugin_needs(amqp1 CURL_FOUND "libcurl (Debian: libcurl4-openssl-dev)")
find_package(OpenSSL REQUIRED)
mqb_add_room(sdk/lib/http_client)
add_subdirectory(message)

mqb_add_plugin(amqp1 SURFACE surface.json LIBS mqb_amqp1_message mqb::http_client ${proton_LINK_LIBRARIES} OpenSSL::SSL
    SOURCES artemis_addresses.cpp client.cpp config.cpp consumer.cpp plugin.cpp publisher.cpp rabbitmq.cpp replier.cpp sender_pool.cpp source.cpp
    azure/authorizer.cpp azure/connection_string.cpp azure/lock_keeper.cpp azure/token_provider.cpp
    transport/connection.cpp transport/link.cpp transport/management_node.cpp transport/receiver.cpp transport/sender.cpp
    ../../sdk/lib/net/client_socket.cpp ../../sdk/lib/net/tls.cpp)
target_include_directories(plugin_amqp1 SYSTEM PRIVATE ${proton_INCLUDE_DIRS})

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(amqp1_message LIBS mqb_amqp1_message)
    mqb_add_fuzz(connection_string)
endif()
