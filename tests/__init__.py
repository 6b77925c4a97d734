"""Tests import each other by full names, so that no folder here hides a library such as redis."""
