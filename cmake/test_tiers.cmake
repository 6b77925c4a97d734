# Which tests `scripts/test` runs, and which are left to `scripts/test --slow` and `scripts/test --long`.
# The label of such a test ends in -slow or -long, so each test is in exactly one tier. CI has time for
# the first two tiers, and scripts/nightly runs the third.
#
# The first tier should take at most one and a half times as long as a first scripts/run.

# It builds what the first tier runs, except for the servers.
add_custom_target(first_tier)
# It builds what the slow tier runs, except for the process tests.
add_custom_target(slow_tier)
add_dependencies(slow_tier unit_all sim_tests)

set(MERIDIAN_SLOW_BINARIES process_tests cost_tests)

# These cases of each binary are slow, and begin before the others.
set(MERIDIAN_SLOW_CASES_process_tests "LivenessTest.*")
# The first tier keeps the written scenarios with small stores, and of the swarm's six shards the first two.
set(MERIDIAN_SLOW_CASES_sim_tests "PlantedBug*" "*SeedsTest.*" "KeyLedgerTest.*" "LargeValuesTest.*"
    "RedisSwarmTest.*" "RebuildSwarmTest.*" "RefillSwarmTest.*" "FailoverSwarmTest.*"
    "NearestSwarmTest.*" "PubSubSwarmTest.*" "MoveSwarmTest.*" "ShardSwarmTest.*"
    "RefillFaultsTest.*" "OutageSwarmTest.*" "EvictionSwarmTest.*"
    "Shard/SwarmTest.*/2" "Shard/SwarmTest.*/3" "Shard/SwarmTest.*/4" "Shard/SwarmTest.*/5")

# These cases are long, even if they are named above. They are those that take the most CPU.
set(MERIDIAN_LONG_CASES_process_tests "FloodTest.*" "CrashTest.*DuringALoad*" "CrashTest.*Terminated*"
    "RollingRestartTest.*" "SecurityTest.AllKeysAreReplacedUnderLoad*" "BackupAndFeedTest.AWipedRegion*"
    "BackupManualTest.OneRegionAndThenAll*" "RegionRunbooksTest.ARegionIsAddedAndRemoved")
set(MERIDIAN_LONG_CASES_sim_tests "*RefillRateTest.*" "RefillCostTest.*" "OutageSwarmTest.Seeds*"
    "LargeValuesTest.TheLargest*" "RedisSwarmTest.MostOperations*" "ReturnSwarmTest.*")

# Of the tests that are not gtest cases, the first tier has these and those with the label `unit`.
set(MERIDIAN_FIRST_TIER_SCRIPTS readme standbys drill redis_differential)
# These are long, and the rest are slow. The slow tier opens the oldest fixture and the newest.
set(MERIDIAN_LONG_SCRIPTS package hosts install upgrade_fixtures_03 upgrade_fixtures_04 memory_budget
    redis_differential_home redis_transfer round_trip long_link buckets transport console_page
    console_history console_lookup)

# Call this after the last add_test.
function(meridian_label_slow_scripts)
  get_directory_property(tests TESTS)
  foreach(test IN LISTS MERIDIAN_FIRST_TIER_SCRIPTS MERIDIAN_LONG_SCRIPTS)
    if(NOT test IN_LIST tests)
      message(FATAL_ERROR "test_tiers.cmake names ${test}, which is no test.")
    endif()
  endforeach()
  foreach(test IN LISTS tests)
    get_test_property(${test} LABELS label)
    if(test IN_LIST MERIDIAN_LONG_SCRIPTS)
      set_tests_properties(${test} PROPERTIES LABELS ${label}-long)
    elseif(NOT label STREQUAL "unit" AND NOT test IN_LIST MERIDIAN_FIRST_TIER_SCRIPTS)
      set_tests_properties(${test} PROPERTIES LABELS ${label}-slow)
    endif()
  endforeach()
endfunction()
