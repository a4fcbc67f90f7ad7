# messageq: BEA and Oracle MessageQ through the PAMS API. The library is opened at run time, so the build needs no file of the product.
find_package(Boost 1.81 CONFIG REQUIRED)
mqb_add_plugin(messageq SURFACE surface.json LIBS mqb::support Boost::headers ${CMAKE_DL_LIBS}
    SOURCES bus.cpp connection.cpp consumer.cpp library.cpp message.cpp plugin.cpp publisher.cpp)
