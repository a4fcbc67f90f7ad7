# messageq: BEA and Oracle MessageQ through the PAMS API. The library is opened at run time, so the build needs no file of the product.
mqb_add_plugin(messageq SURFACE surface.json LIBS mqb::support ${CMAKE_DL_LIBS}
    SOURCES bus.cpp connection.cpp consumer.cpp library.cpp message.cpp plugin.cpp publisher.cpp)
