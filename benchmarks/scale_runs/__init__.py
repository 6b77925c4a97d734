"""The measurements of benchmarks/scale."""
