# Exactly once between systems: one test for each class in pairs/.
function(mqb_add_pair file class)
    mqb_add_python_test(guarantees.exactly_once.${class} exactly-once/run.py ${file} ${class} COST 30 ${ARGN})
endfunction()

