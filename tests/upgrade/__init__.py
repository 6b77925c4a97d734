"""Checks that what earlier releases wrote, and what was written against them, keeps working."""
