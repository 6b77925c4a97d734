"""The benchmarks in Python. The scripts of this folder start them through tests/python."""
