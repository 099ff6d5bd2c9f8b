package web

import (
	"net/url"
	"strings"
	"testing"
	"time"

	"migrator/internal/history/series"
)

func TestTimeRange_RejectsBadInput(t *testing.T) {
	for query, valid := range map[string]bool{"": true, "last=15m": true, "from=2027-01-09T22:00&until=": true, "last=-1h": false, "from=yesterday": false, "from=2027-01-09T22:00&until=2027-01-09T21:00:30": false} {
		values, _ := url.ParseQuery(query)
		if _, err := ParseTimeRange(values); (err == nil) != valid {
			t.Errorf("%q: %v", query, err)
		}
	}
}

func TestTimeRange_AcceptsTheFormatOfTheCaptions(t *testing.T) {
	if r, err := ParseTimeRange(url.Values{"from": {formatTimestamp(now)}}); err != nil || !r.From.Equal(now) {
		t.Errorf("%v, %v", r, err)
	}
}

func TestCharts_ZoomIntoTheSelectedPart(t *testing.T) {
	var r series.Recorder
	for minute := range 60 {
		r.See(series.Sample{At: now.Add(time.Duration(minute-59) * time.Minute), Values: series.Values{series.Write: float64(100 + minute)}})
	}
	whole := NewTimelinePage(asking(), "/timeline", r.Curves(nil), nil, TimeRange{}, now).Charts[0]
	link, _ := url.Parse(whole.Rows[0].Zoom)
	chosen, err := ParseTimeRange(link.Query())
	page := NewTimelinePage(asking(), "/timeline", r.Curves(nil), nil, chosen, now)
	if err != nil || !strings.Contains(whole.Summary, "159 ms") || !strings.Contains(page.Charts[0].Summary, "108 ms") || page.Again != link.String() {
		t.Errorf("%q, then %q at %s (%v)", whole.Summary, page.Charts[0].Summary, page.Again, err)
	}
}
