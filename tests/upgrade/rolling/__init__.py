"""The parts of scripts/upgrade-test. Processes, ports and clients are those of tests/harness.

    __main__    the command line
    releases    knows the earlier releases, and builds them and this one
    ledger      records what was acknowledged, and compares regions with it
    homes       reaches a home's database, and moves the home
    load        the clients that run during the upgrade
    old_clients runs an earlier release's clients against the upgraded system
    conformance runs its whole conformance suite against the new servers
    fills       lets regions and nodes of the two releases fill each other
    rollout     the steps of the upgrade, and the report
"""
