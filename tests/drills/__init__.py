"""The parts of scripts/drill. Processes, ports and clients are those of tests/harness.

    __main__    the command line
    writes      records each acknowledged write with its time, and finds those a region lacks
    traffic     the clients that write in every region
    runbooks    runs the runbooks' commands, and checks what they claim against the writes
    steps       the incidents and changes of a drill, and their order
    outages     the steps with full and hung disks, and with silent names
    report      what was measured
    homes       the drill of a home with standbys
"""
