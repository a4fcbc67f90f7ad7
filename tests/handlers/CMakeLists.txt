# handlers: a handler that does with each message what its payload says, for routes of the real program.
mqb_add_plugin(errand NO_INSTALL CONFORMANCE conformance.json SOURCES errand.cpp)
