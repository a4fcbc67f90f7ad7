# old-data: data that a release stored must open with today's program. write_fixtures.py made the archives; never rewrite one.
mqb_add_python_test(e2e.old_data old-data/old_data_test.py Files PLUGINS compression dir_spool encryption file pack sqlite)
