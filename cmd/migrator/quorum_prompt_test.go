package main

import "testing"

func TestRejoinIsConfirmedUnderBothNames(t *testing.T) {
	for typed, want := range map[string]bool{"rejoin payments": true, "return payments": true, "return orders": false, "recover payments": false} {
		if got := confirmsVerb(typed, "rejoin", "payments"); got != want {
			t.Errorf("%q confirms: %t", typed, got)
		}
	}
	if confirmsVerb("return payments", "recover", "payments") {
		t.Error("the older name of rejoin confirms a recovery")
	}
}
