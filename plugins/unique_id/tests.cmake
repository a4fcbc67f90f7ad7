mqb_add_python_test(e2e.stamped_middleware middleware_test.py
    PLUGINS unique_id sqlx compression connect json_schema line_protocol pack split xml)
