add_executable(bench_order_by order_by.cpp)
target_link_libraries(bench_order_by PRIVATE mqb::core mqb::allocator)
