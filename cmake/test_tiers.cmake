# Which tests `scripts/test` runs, and which are left to `scripts/test --slow`. The label of a slow test
# ends in -slow, so each test is in exactly one tier.
#
# The first tier should take at most one and a half times as long as a first scripts/run.

# It builds what the first tier runs, except for the servers.
add_custom_target(first_tier)

set(MERIDIAN_SLOW_BINARIES process_tests cost_tests)

# These cases of each binary are slow, and begin before the others.
set(MERIDIAN_LONG_CASES_process_tests "LivenessTest.*")
# The first tier keeps the written scenarios with small stores, and of the swarm's six shards the first two.
set(MERIDIAN_LONG_CASES_sim_tests "PlantedBug*" "*SeedsTest.*" "KeyLedgerTest.*" "LargeValuesTest.*"
    "RedisSwarmTest.*" "RebuildSwarmTest.*" "RefillSwarmTest.*" "FailoverSwarmTest.*"
    "NearestSwarmTest.*" "ReturnSwarmTest.*" "PubSubSwarmTest.*" "MoveSwarmTest.*"
    "*RefillRateTest.*" "RefillCostTest.*" "RefillFaultsTest.*" "OutageSwarmTest.*" "EvictionSwarmTest.*"
    "Shard/SwarmTest.*/2" "Shard/SwarmTest.*/3" "Shard/SwarmTest.*/4" "Shard/SwarmTest.*/5")

# Of the tests that are not gtest cases, the first tier has these and those with the label `unit`.
set(MERIDIAN_FIRST_TIER_SCRIPTS readme standbys drill redis_differential)

# Call this after the last add_test.
function(meridian_label_slow_scripts)
  get_directory_property(tests TESTS)
  foreach(test IN LISTS MERIDIAN_FIRST_TIER_SCRIPTS)
    if(NOT test IN_LIST tests)
      message(FATAL_ERROR "test_tiers.cmake names ${test}, which is no test.")
    endif()
  endforeach()
  foreach(test IN LISTS tests)
    get_test_property(${test} LABELS label)
    if(NOT label STREQUAL "unit" AND NOT test IN_LIST MERIDIAN_FIRST_TIER_SCRIPTS)
      set_tests_properties(${test} PROPERTIES LABELS ${label}-slow)
    endif()
  endforeach()
endfunction()
