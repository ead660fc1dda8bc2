"""The time of the next renewal."""

import unittest

from service_registry._registration import renewal_delay


class RenewalDelayTest(unittest.TestCase):
    def test_a_renewal_moves_to_the_preceding_half_second_of_any_wall_clock(self):
        latest = 4.321
        for second in 0, 1_800_000_000, 4_000_000_000:
            for millis in range(1000):
                now = second + millis / 1000
                delay = renewal_delay(latest, now)
                self.assertTrue(latest - 0.5 <= delay <= latest, f"the delay at {now} is {delay}")
                self.assertEqual(round((now + delay) * 1000) % 500, 0)

    def test_a_renewal_that_is_due_soon_ignores_the_wall_clock(self):
        self.assertEqual(renewal_delay(2, 0.123), 2)
        self.assertEqual(renewal_delay(-1, 0.123), 0.05)
