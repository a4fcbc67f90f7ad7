# fidelity: what each protocol's usual client receives from each other's. The tables of docs/components/what-crosses-between-protocols.md
# come from the same rules.
mqb_add_python_test(docs.fidelity fidelity/manual.py check)
mqb_add_python_test(e2e.fidelity fidelity/matrix_test.py all_pairs PLUGINS amqp ibmmq kafka mongodb mqtt nats zeromq SHARED amqp kafka
    CONFIGURATIONS long)

# By default, each protocol runs against itself, MQTT and a file.
foreach(protocol IN ITEMS amqp ibmmq kafka mongodb nats zeromq)
    set(needs PLUGINS mqtt ${protocol})
    if(protocol MATCHES "^(amqp|kafka)$")
        list(APPEND needs SHARED ${protocol})
    endif()
    mqb_add_python_test(e2e.fidelity_${protocol} fidelity/matrix_test.py on_${protocol} ${needs})
endforeach()
