# replies: requests and replies with each broker's own clients at both ends. The routes come from the tables of
# docs/components/associations.md.
set(brokers amqp amqp1 ibmmq kafka mqtt nats)
mqb_add_python_test(e2e.reply_matrix replies/matrix_test.py PLUGINS association ${brokers} SHARED amqp amqp1 kafka CONFIGURATIONS long)

# By default, each broker runs against itself and against RabbitMQ.
foreach(broker IN LISTS brokers)
    set(pairs ${broker}_to_${broker} ${broker}_to_amqp amqp_to_${broker})
    list(REMOVE_DUPLICATES pairs)
    set(needs PLUGINS association amqp ${broker} SHARED amqp)
    if(broker MATCHES "^(amqp1|kafka)$")
        list(APPEND needs ${broker})
    endif()
    mqb_add_python_test(e2e.reply_matrix_${broker} replies/matrix_test.py ${pairs} ${needs})
    mqb_add_python_test(e2e.requesters_${broker} replies/requesters_test.py on_${broker} ${needs})
    mqb_add_python_test(e2e.ignored_request_${broker} replies/ignored_request_test.py on_${broker} ${needs})
endforeach()
mqb_add_python_test(e2e.request_attempts replies/ignored_request_test.py Attempts Overlap PLUGINS ibmmq mqtt nats)
mqb_add_python_test(e2e.dead_letter_expiry replies/dead_letter_expiry_test.py PLUGINS amqp SHARED amqp)
mqb_add_python_test(e2e.absent_service replies/requesters_test.py AbsentService PLUGINS association amqp mqtt nats SHARED amqp)
mqb_add_python_test(e2e.association_example replies/requesters_test.py Example PLUGINS association amqp kafka SHARED amqp kafka)
mqb_add_python_test(e2e.header_matrix replies/headers_test.py PLUGINS amqp amqp1 http kafka mqtt nats split SHARED amqp amqp1 kafka)
