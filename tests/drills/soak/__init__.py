"""The parts of scripts/soak.

    __main__    the command line
    load        the clients, and the bounded set of keys that they work on
    gauges      reads what the processes use
    trend       judges whether a series keeps rising
    rounds      faults and calm times in turn, and the report
"""
