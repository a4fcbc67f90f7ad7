# net: what plugins that speak HTTP on their own sockets share, for linking privately.
find_package(OpenSSL REQUIRED)
add_library(mqb_net STATIC acceptor.cpp credential_names.cpp event_loop.cpp headers.cpp listen_address.cpp listener_access.cpp
    path_pattern.cpp settings.cpp stream.cpp tls.cpp)
add_library(mqb::net ALIAS mqb_net)
target_include_directories(mqb_net PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(mqb_net PUBLIC mqb::sdk mqb::asio Boost::url OpenSSL::SSL)
set_target_properties(mqb_net PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
