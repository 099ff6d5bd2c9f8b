package kube

import (
	"math"
	"strconv"
	"strings"
)

const (
	mebibyte = 1 << 20
	// trialContainers run at the same time in a trial pod: the broker's and the reader.
	trialContainers = 2
)

// trialSize is the resources of each container in a trial pod.
type trialSize struct {
	cpu, memory float64 // the limits
	reserved    bool    // the requests equal the limits instead of zero
}

// trialSizes are tried in this order. Without requests, a pod fits on a fully reserved node, and
// takes no room that another pod needs. The smaller sizes are for a nearly exhausted
// ResourceQuota, and the last one for a policy that requires requests.
var trialSizes = []trialSize{{1, 512 * mebibyte, false}, {0.25, 256 * mebibyte, false}, {0.1, 128 * mebibyte, false}, {0.25, 256 * mebibyte, true}}

// limitRule is one item of a LimitRange.
type limitRule struct {
	Type                           string
	Min, Max, MaxLimitRequestRatio map[string]string
}

// resources returns the values closest to the size that the rules allow.
func (s trialSize) resources(rules []limitRule, broker container) object {
	wanted := map[string]float64{"cpu": s.cpu, "memory": s.memory}
	if theirs, _ := broker.Resources["limits"].(object); theirs["ephemeral-storage"] != nil { // a policy may require it
		wanted["ephemeral-storage"] = 1024 * mebibyte
	}
	requests, limits := object{}, object{}
	for name, limit := range wanted {
		least, most, ratio := bounds(rules, name)
		if s.reserved {
			ratio = 1
		}
		scale, unit := 1.0, ""
		if name == "cpu" {
			scale, unit = 1000, "m"
		}
		least, most = math.Ceil(least*scale), math.Floor(most*scale)
		limit = min(max(limit*scale, least), most)
		request := min(max(least, math.Ceil(limit/ratio)), limit)
		requests[name], limits[name] = strconv.Itoa(int(request))+unit, strconv.Itoa(int(limit))+unit
	}
	return object{"requests": requests, "limits": limits}
}

// bounds combines the rules for one resource of one container.
func bounds(rules []limitRule, resource string) (least, most, ratio float64) {
	most, ratio = math.Inf(1), math.Inf(1)
	for _, rule := range rules {
		sharers := 1.0
		if rule.Type == "Pod" {
			sharers = trialContainers
		}
		if value, ok := parseQuantity(rule.Min[resource]); ok {
			least = max(least, value/sharers)
		}
		if value, ok := parseQuantity(rule.Max[resource]); ok {
			most = min(most, value/sharers)
		}
		if value, ok := parseQuantity(rule.MaxLimitRequestRatio[resource]); ok {
			ratio = min(ratio, value)
		}
	}
	return least, most, ratio
}

var quantitySuffixes = map[string]float64{"": 1, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "P": 1e15, "E": 1e18,
	"Ki": 1 << 10, "Mi": 1 << 20, "Gi": 1 << 30, "Ti": 1 << 40, "Pi": 1 << 50, "Ei": 1 << 60}

func parseQuantity(text string) (float64, bool) {
	text = strings.Replace(text, "m", "e-3", 1)
	number := strings.TrimRight(text, "kKMGTPEi")
	value, err := strconv.ParseFloat(number, 64)
	factor, ok := quantitySuffixes[text[len(number):]]
	return value * factor, ok && err == nil
}
