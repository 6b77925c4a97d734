"""The parts of `scripts/drill --homes`.

    sandbox     starts, kills and cuts off the regions of a sandbox with a home
    history     what the clients were told, and the checks of that against what the home holds
    clients     the application: a job queue, a lock and accounts, through Sentinel clients
    failovers   the incidents of a drill, and its report
"""
