package web

import (
	"slices"
	"testing"
)

func TestShortenIDs(t *testing.T) {
	for text, want := range map[string]string{
		"restart broker 1, 2, 3, 4, 5, 6, 7, 8 in kraft mode": "restart brokers 1, 2, 3 and 5 more in kraft mode",
		"restart broker 1, 2, 3 in kraft mode":                "restart broker 1, 2, 3 in kraft mode",
	} {
		if got := shortenIDs(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCommandsIn_OffersOnlyCompleteCommands(t *testing.T) {
	got := commandsIn("Run `migrator quorum status payments` and `kafka-topics.sh payments`, then `migrator retry` or ` `.", "payments")
	if want := []string{"migrator quorum status payments"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestGrouped(t *testing.T) {
	for n, want := range map[int]string{0: "0", 999: "999", 1000: "1,000", 1200034: "1,200,034"} {
		if got := grouped(n); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
