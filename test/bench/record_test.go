package main

import (
	"strings"
	"testing"
)

func TestGoalResult(t *testing.T) {
	took := measured("took", 13.01, "s")
	for name, c := range map[string]struct {
		record record
		want   string
	}{
		"value within its bound":       {took.atMost(14), "met"},
		"value above its bound":        {took.atMost(13), "missed"},
		"no writes":                    {measured("writes", 0, "writes").atMost(0), "met"},
		"ratio within its bound":       {took.withFloor(11, "").atMostTimes(1.3), "met"},
		"ratio that rounds to a bound": {took.withFloor(10, "").atMostTimes(1.3), "missed"},
		"ratio without a comparison":   {took.withBaseline(0, "").atMostTimes(1.3), "missed"},
		"ratio below a lower bound":    {took.withBaseline(10, "").atLeastTimes(1.5), "missed"},
		"no goal":                      {took.withBaseline(10, ""), ""},
	} {
		var table strings.Builder
		if err := (records{c.record}).print(&table); err != nil {
			t.Fatal(err)
		}
		if c.record.Result != c.want || !strings.Contains(table.String(), c.want) {
			t.Errorf("%s: the result is %q, want %q in:\n%s", name, c.record.Result, c.want, &table)
		}
	}
}
