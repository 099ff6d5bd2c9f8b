package main

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"migrator/internal/engine/status"
	"migrator/internal/engine/status/summary"
	"migrator/web"
)

// block draws the dashboard's overview as text, the most important lines first. It leaves out the
// racks if they do not fit, and then the last lines.
func (m liveModel) block(now time.Time) string {
	out := &screen{color: m.color, width: m.width}
	if m.status == nil {
		return ""
	}
	overview := web.NewView(m.status, web.Recent{}, nil, now).M
	if out.printf("\n"); m.lost { // old figures would look healthy
		out.paragraph(alarm, serviceLost)
		out.hang(faint, "Last status: ", span{plain, overview.Story.Headline})
		return out.take()
	}
	m.writeState(out, overview, now)
	top := out.take()
	writeRacks(out, overview.Racks)
	racks := out.take()
	m.writeHealth(out, overview)
	bottom := out.take()
	if strings.Count(top+racks+bottom, "\n") >= m.height {
		racks = ""
	}
	lines := strings.Split(ansi.Hardwrap(top+racks+bottom, m.width, true), "\n")
	if room := max(m.height, minHeight); len(lines) > room {
		lines = append(lines[:room-2], "… more: migrator status", "")
	}
	return strings.Join(lines, "\n")
}

const minHeight = 4

// marks have a shape for each state, because the terminal may have no color.
var marks = map[string]span{
	"done": {green, "✓"}, "pass": {green, "✓"}, "here": {blue, "◐"}, "running": {blue, "◐"}, "restarting": {blue, "↻"},
	"mode-kraft": {green, "●"}, "mode-zk-migrating": {violet, "○"}, "mode-zk": {plain, "□"}, "edited": {yellow, "✎"},
	"failed": {alarm, "✗"}, "fail": {alarm, "✗"}, "dead": {alarm, "✗"}, "behind": {notice, "!"}, "warning": {notice, "!"}, "unknown": {notice, "?"},
}

func markOf(state string) span { return cmp.Or(marks[state], span{faint, "·"}) }

func (m liveModel) writeState(out *screen, v *web.Migration, now time.Time) {
	var phases []span
	for _, stop := range v.Ribbon {
		mark := markOf(stop.Mark)
		phases = append(phases, span{mark.as, mark.text + " " + stop.Name})
	}
	label, _ := v.Label()
	out.hang(stateStyle(label), label+"  ", span{plain, v.Story.Headline})
	needsAdvice := v.Story.Problem != "" || v.Story.State == status.StoryYourTurn
	writeSummaryLines(out, slices.DeleteFunc(summary.Lines(v.Status), func(l summary.Line) bool {
		return l.Kind == summary.Background || l.Kind == summary.Advice && !needsAdvice
	}))
	out.hang(bold, v.Name+"  ", phases...)
	if p := v.Story.Progress; p != nil {
		barWidth := min(m.width/4, 30)
		done, text := barWidth*p.Done/max(p.Of, 1), fmt.Sprintf("%d of %d %s", p.Done, p.Of, p.Unit)
		if v.ETASeconds != nil && v.Story.State == status.StoryWorking {
			text += ", until about " + status.EndTime(now, *v.ETASeconds)
		} else if v.Overdue {
			text += ", " + v.TimeLeft()
		}
		out.styled(blue, "%s", strings.Repeat("━", done))
		out.styled(faint, "%s", strings.Repeat("─", barWidth-done))
		out.printf("  %s\n", ansi.Truncate(text, m.width-barWidth-3, "…"))
	}
	out.printf("\n")
}

func rowLabel(text string) string { return fmt.Sprintf("%-11s ", text) }

func writeRacks(out *screen, racks []web.Rack) {
	for _, rack := range racks {
		var tiles []span
		for _, tile := range rack.Tiles {
			mark := markOf(tile.State)
			tiles = append(tiles, span{mark.as, cmp.Or(tile.Mark, mark.text)})
		}
		out.hang(plain, rowLabel(cmp.Or(rack.Name, "Brokers")), append(tiles, countSpans(rack.Folded)...)...)
	}
}

func countSpans(counts []web.TileCount) (spans []span) {
	for _, c := range counts {
		spans = append(spans, markOf(c.State), span{plain, fmt.Sprintf("%s: %d", c.Word, c.Count)})
	}
	return spans
}

func (m liveModel) writeHealth(out *screen, v *web.Migration) {
	out.hang(plain, rowLabel(""), countSpans(v.Legend)...)
	if list := v.Checklist; list != nil && v.Step != nil {
		var items []span
		for _, item := range list.Items {
			if item.State != "planned" && item.State != "done" {
				items = append(items, markOf(item.State), span{plain, item.Text}, aside(item.Detail))
			}
		}
		out.hang(bold, rowLabel("Now"), items...)
	}
	clients := []span{{plain, "The canary has no data."}}
	if v.ProduceWait != nil {
		clients = []span{{plain, fmt.Sprintf("Produce wait %.1f s", *v.ProduceWait)}, {blue, sparkline(m.waits)}}
	}
	if v.Applications != nil {
		working, _ := v.Applications.Describe()
		clients = append(clients, span{plain, "Applications: " + strings.ToLower(working)})
	}
	out.hang(bold, rowLabel("Clients"), clients...)
	if q := v.Quorum; q != nil {
		out.hang(bold, rowLabel("Quorum"), span{plain, strings.TrimSuffix(fmt.Sprintf("%d of %d, %s", q.Alive, q.Configured, v.Picture.Flow), ", ")})
	}
	out.paragraph(faint, m.hint)
}

// sparkline scales to at least one second, so that noise looks flat.
func sparkline(seconds []float64) string {
	bars, top := []rune("▁▂▃▄▅▆▇█"), slices.Max(append([]float64{1}, seconds...))
	var line strings.Builder
	for _, v := range seconds {
		line.WriteRune(bars[int(math.Round(v/top*float64(len(bars)-1)))])
	}
	return line.String()
}
