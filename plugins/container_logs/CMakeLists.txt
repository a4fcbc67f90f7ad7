# container_logs: an input middleware that unwraps the log records of Docker, containerd and CRI-O, and joins the parts of long lines.
mqb_add_room(sdk/lib/stateful)
mqb_add_plugin(container_logs STRICT SURFACE surface.json SOURCES consumer.cpp line_joiner.cpp plugin.cpp record.cpp
    LIBS mqb::json mqb::stateful CONFORMANCE conformance.json)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(container_logs)
endif()
