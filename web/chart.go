package web

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"migrator/internal/history/series"
)

const (
	chartWidth  = 1000.0 // of the curve's own units: the browser stretches them
	chartHeight = 100.0  // in pixels, so that text beside it fits
	lineHeight  = 12.0   // of that text
	tableRows   = 24
	// covers is how long a point holds where no other follows; beyond it nobody looked.
	covers = time.Minute
)

// Chart is one curve with what is written around it.
type Chart struct {
	ID, Title, Note, Empty string
	Sign, Summary          string // whether it is well, at one look
	Curve                  string // path data
	Grid                   []Level
	Limit                  *Level
	From, Middle, Until    string
	Rows                   []Row
}

// Level is a horizontal line with its text. Y counts from the top of the curve.
type Level struct {
	Y, Text string
	y       float64
}

func level(y float64, text string) Level { return Level{number(y), text, y} }

// Row is the worst of a span of time, for those who read a table.
type Row struct {
	From, Worst string
	X, Width    string // of the area that shows it on hover
	Zoom        string
}

// axis places moments.
type axis struct {
	from time.Time
	span time.Duration
	page string // the URL without a time range
}

func newAxis(c series.Curves) axis {
	if c.From == nil || c.Until == nil {
		return axis{span: time.Second}
	}
	return axis{from: *c.From, span: max(c.Until.Sub(*c.From), time.Second)}
}

// at is a moment as a part of the whole.
func (a axis) at(t time.Time) float64 {
	return min(max(float64(t.Sub(a.from))/float64(a.span), 0), 1)
}

func (a axis) label(part float64) string {
	t := a.from.Add(time.Duration(part * float64(a.span))).UTC()
	if a.span > 24*time.Hour {
		return t.Format("Jan 2 15:04")
	}
	return t.Format("15:04:05")
}

func (t subject) chart(c series.Curves, a axis) Chart {
	s := c.Of(t.name)
	out := Chart{ID: string(t.name), Title: t.title, Note: t.note, Empty: t.empty}
	if s.Worst == nil {
		return out
	}
	out.Empty = ""
	out.Sign, out.Summary = t.summary(s)
	top := s.Worst.Value
	if s.Limit != nil {
		top = max(top, *s.Limit)
	}
	y := scale(top)
	out.Curve, out.Grid = curve(c, s, a, y), t.grid(top, y)
	if s.Limit != nil {
		limit := level(y(*s.Limit), "limit "+t.say(*s.Limit))
		out.Limit = &limit
		out.Grid = slices.DeleteFunc(out.Grid, func(l Level) bool { return math.Abs(l.y-limit.y) < lineHeight })
	}
	out.From, out.Middle, out.Until = a.label(0), a.label(0.5), a.label(1)
	out.Rows = t.table(c, s, a)
	return out
}

func (t subject) summary(s series.Series) (sign, text string) {
	when := moment(s.Worst.At)
	switch {
	case t.name == series.SoakStopped && s.Worst.Value > 0:
		return "!", "First paused at " + when + "."
	case t.name == series.SoakStopped:
		return "✓", "Not paused in this time range."
	case s.Worst.Value == 0:
		return "✓", "None in this time range."
	case s.Limit == nil:
		return "", fmt.Sprintf("Maximum %s, at %s.", t.say(s.Worst.Value), when)
	case s.Worst.Value > *s.Limit:
		return "✗", fmt.Sprintf("Exceeded the limit of %s: %s, at %s.", t.say(*s.Limit), t.say(s.Worst.Value), when)
	default:
		return "✓", fmt.Sprintf("Maximum %s, at %s. The limit is %s.", t.say(s.Worst.Value), when, t.say(*s.Limit))
	}
}

// scale counts in powers of ten, so that a quiet day and a failover can be read from
// one curve. Zero is the bottom.
func scale(top float64) func(float64) float64 {
	whole := math.Log1p(max(top, 1) * 1.3)
	return func(v float64) float64 { return chartHeight * (1 - math.Log1p(v)/whole) }
}

func (t subject) grid(top float64, y func(float64) float64) []Level {
	if t.name == series.SoakStopped {
		return []Level{level(y(1), t.brief(1)), level(y(0), t.brief(0))}
	}
	out := []Level{}
	for v := 1.0; v <= max(top, 1)*1.3; v *= 10 {
		if chartHeight-y(v) > lineHeight { // else its text would stand on the bottom
			out = append(out, level(y(v), t.brief(v)))
		}
	}
	return out
}

// curve holds each value until the next one; where nobody looked there is no line.
func curve(c series.Curves, s series.Series, a axis, y func(float64) float64) string {
	var d strings.Builder
	hold := max(covers, time.Duration(2*c.StepSeconds*float64(time.Second)))
	drawn := false // the line ends where this point begins
	for i, v := range s.Values {
		if v == nil {
			drawn = false
			continue
		}
		begin, end := c.Times[i], *c.Until
		if i+1 < len(c.Times) {
			end = c.Times[i+1]
		}
		goesOn := end.Sub(begin) <= hold
		if !goesOn {
			end = begin.Add(hold)
		}
		move := "M" + number(chartWidth*a.at(begin)) + " "
		if drawn {
			move = "V"
		}
		d.WriteString(move + number(y(*v)) + "H" + number(chartWidth*a.at(end)))
		drawn = goesOn
	}
	return d.String()
}

// table thins the points out by the same rule as the recorder: the worst stays.
func (t subject) table(c series.Curves, s series.Series, a axis) []Row {
	var out []Row
	each := (len(s.Values) + tableRows - 1) / tableRows
	for from := 0; from < len(s.Values); from += each {
		worst := -1.0
		for _, v := range s.Values[from:min(from+each, len(s.Values))] {
			if v != nil {
				worst = max(worst, *v)
			}
		}
		left, right := a.at(c.Times[from]), 1.0
		if next := from + each; next < len(c.Times) {
			right = a.at(c.Times[next])
		}
		row := Row{moment(c.Times[from]), "unknown", percent(left), percent(right - left), a.zoom((left + right) / 2)}
		if worst >= 0 {
			row.Worst = t.say(worst)
		}
		out = append(out, row)
	}
	return out
}

// number has one decimal where it needs one.
func number(v float64) string { return fmt.Sprint(math.Round(v*10) / 10) }

func percent(part float64) string { return number(100*part) + "%" }
