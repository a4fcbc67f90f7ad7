mqb_add_python_test(e2e.connect_transforms connect-transforms/transforms_test.py Recorded PLUGINS connect kafka)
mqb_add_python_test(e2e.connect_transforms_peer connect-transforms/transforms_test.py RealClasses RealWorker PLUGINS connect kafka sqlx
    CONFIGURATIONS long)
