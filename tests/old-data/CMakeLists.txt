# old-data: data that a release stored must open with today's program. write_fixtures.py made the archives; never rewrite one.
mqb_add_python_test(e2e.old_data old-data/old_data_test.py Files PLUGINS compression dir_spool encryption file pack sqlite)
foreach(plugin IN ITEMS file mongodb object_store)
    mqb_add_python_test(e2e.old_checkpoints_${plugin} old-data/old_checkpoints_test.py -k test_${plugin} PLUGINS ${plugin})
endforeach()
mqb_add_python_test(e2e.old_checkpoints_sqlx old-data/old_checkpoints_test.py -k test_sqlx -k test_postgres_cdc PLUGINS sqlx)
