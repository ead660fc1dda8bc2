package registry

import (
	"testing"
	"time"
)

func TestARenewalMovesToThePrecedingHalfSecondOfAnyWallClock(t *testing.T) {
	const latest = 4321 * time.Millisecond
	for _, second := range []int64{0, 1_800_000_000, 4_000_000_000} {
		for millis := range int64(1000) {
			now := time.UnixMilli(second*1000 + millis)
			delay := renewalDelay(latest, now)
			if delay > latest || delay <= latest-500*time.Millisecond || now.Add(delay).UnixMilli()%500 != 0 {
				t.Fatalf("the delay at %v is %v", now, delay)
			}
		}
	}
}

func TestARenewalThatIsDueSoonIgnoresTheWallClock(t *testing.T) {
	for due, expected := range map[time.Duration]time.Duration{2 * time.Second: 2 * time.Second, -time.Second: 50 * time.Millisecond} {
		if delay := renewalDelay(due, time.UnixMilli(123)); delay != expected {
			t.Errorf("the delay is %v, expected %v", delay, expected)
		}
	}
}
