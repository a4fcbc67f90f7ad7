# sdk/conformance: the kit. Knows the ABI headers, the SDK's UTF-8 check and units, drop-in manifests, sdk/crash, Boost.JSON and Boost.DLL, no core and no host.
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS json)
add_library(mqb_conformance STATIC
    catalog.cpp child.cpp command.cpp connection_cutter.cpp consumer.cpp crash_trail.cpp entered.cpp fake_host.cpp feeder.cpp format_driver.cpp guarded.cpp handle.cpp lent.cpp lent_store.cpp library.cpp nested.cpp operation.cpp
    parcel.cpp publisher.cpp quirk_hint.cpp quirks.cpp remarks.cpp report.cpp run.cpp schema.cpp schema_config.cpp settling.cpp stage.cpp store.cpp subject.cpp surface.cpp verdict.cpp workplace.cpp
    cases/factory.cpp cases/format.cpp cases/handler.cpp cases/instance.cpp cases/kills.cpp cases/lanes.cpp cases/library.cpp cases/middleware.cpp cases/nested.cpp cases/provoked.cpp cases/receiving.cpp cases/recovery.cpp
    cases/redelivery.cpp cases/round_trip.cpp cases/search_path.cpp cases/sending.cpp cases/settling.cpp cases/stamps.cpp cases/stateless.cpp cases/store.cpp cases/units.cpp cases/unusual_payloads.cpp)
add_library(mqb::conformance ALIAS mqb_conformance)
target_include_directories(mqb_conformance PUBLIC include)
target_compile_features(mqb_conformance PUBLIC cxx_std_23)
target_link_libraries(mqb_conformance PUBLIC mqb::plugin_api mqb_crash PRIVATE mqb_dropin mqb::sdk Boost::json ${CMAKE_DL_LIBS})

# `mqbridge conformance` starts this program from its own directory. Plugins get the same allocator as in the host.
add_executable(mqbridge-conformance main.cpp)
target_link_libraries(mqbridge-conformance PRIVATE mqb_conformance mqb::allocator)
install(TARGETS mqbridge-conformance RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}")

if(COMMAND mqb_add_test)
    mqb_add_test(conformance_test LABEL conformance SOURCES conformance_test.cpp format_test.cpp reply_test.cpp stamps_test.cpp LIBS mqb_conformance mqb::sdk Boost::json
        DEFINITIONS MQB_CONFORMANCE_README="${CMAKE_CURRENT_SOURCE_DIR}/README.md")
    mqb_add_test(conformance_faults LABEL conformance SOURCES faults_test.cpp LIBS mqb_conformance mqb::sdk)
    mqb_add_test(conformance_stateless LABEL conformance SOURCES stateless_test.cpp LIBS mqb_conformance mqb::payload)
    if(TARGET conformance_test)
        target_include_directories(conformance_test PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
    endif()
endif()
