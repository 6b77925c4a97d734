"""The parts of benchmarks/replication."""
