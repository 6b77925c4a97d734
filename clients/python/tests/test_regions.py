import unittest

from meridian.regions import Regions

RETURN_AFTER = 10


def two_regions(near_seconds):
    """Two regions of three nodes; `far` is 80 ms away, `near` as said."""
    regions = Regions({"far": ["f1", "f2", "f3"], "near": ["n1", "n2", "n3"]}, RETURN_AFTER)
    far, near = regions.all
    far.measure(0.08)
    near.measure(near_seconds)
    return regions, near


class RegionsTest(unittest.TestCase):

    def expect(self, regions, now, *names):
        self.assertEqual([region.name for region in regions.order(now)], list(names))

    def test_the_nearest_region_comes_first_but_only_if_it_is_clearly_nearer(self):
        self.expect(two_regions(0.001)[0], 0, "near", "far")
        self.expect(two_regions(0.075)[0], 0, "far", "near")

    def test_one_slow_answer_sends_nobody_away(self):
        regions, near = two_regions(0.001)
        near.measure(0.5)
        self.expect(regions, 0, "near", "far")

    def test_a_region_is_left_when_it_is_not_ready_and_entered_again_when_it_has_been_for_a_while(self):
        regions, near = two_regions(0.001)
        near.hear(False, 1)
        self.expect(regions, 1, "far", "near")
        near.hear(True, 2)
        self.expect(regions, 1.9 + RETURN_AFTER, "far", "near")
        self.expect(regions, 2 + RETURN_AFTER, "near", "far")

    def test_a_region_none_of_whose_nodes_answers_is_not_ready(self):
        regions, near = two_regions(0.001)
        for node in near.nodes[1:]:
            node.fail()
        self.expect(regions, 0, "near", "far")
        near.nodes[0].fail()
        self.expect(regions, 0, "far", "near")

    def test_a_call_tries_two_nodes_of_a_region_then_another_and_none_twice_before_all_others(self):
        regions, near = two_regions(0.001)
        near.nodes[1].fail()
        tried = []
        for _ in range(6):
            tried.append(regions.pick(tried, 0))
        self.assertEqual([node.region.name for node in tried], ["near", "near", "far", "far", "far", "near"])
        self.assertEqual(len(set(tried)), 6)
        self.assertIs(tried[5], near.nodes[1])


if __name__ == "__main__":
    unittest.main()
