"""What a system does beside serving: audits, garbage collection, and changes of regions."""
