"""What `benchmarks/redis` needs to measure commands beside Kvrocks or another build."""
