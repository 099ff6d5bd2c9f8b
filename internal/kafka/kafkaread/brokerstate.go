package kafkaread

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"migrator/internal/kafka/facts"
)

// Settings asks one broker for everything it runs with, and leaves out what it
// says of secrets, were it to say anything.
func (b *Brokers) Settings(ctx context.Context, host string, port int, id int32) ([]facts.Setting, error) {
	return b.nodeAt(host, port).settings(ctx, id)
}

// Settings asks a controller for its effective configs (KIP-919).
func (c *Controllers) Settings(ctx context.Context, id int32) ([]facts.Setting, error) {
	n, err := c.node(id)
	if err != nil {
		return nil, err
	}
	return n.settings(ctx, id)
}

func (n *node) settings(ctx context.Context, id int32) ([]facts.Setting, error) {
	req := kmsg.NewPtrDescribeConfigsRequest()
	resource := kmsg.NewDescribeConfigsRequestResource()
	resource.ResourceType, resource.ResourceName = kmsg.ConfigResourceTypeBroker, strconv.Itoa(int(id))
	req.Resources = append(req.Resources, resource)
	resp, err := ask[*kmsg.DescribeConfigsResponse](ctx, n, req)
	if err != nil {
		return nil, err
	}
	if len(resp.Resources) != 1 {
		return nil, fmt.Errorf("DescribeConfigs at %s: %d results for one resource", n.addr, len(resp.Resources))
	}
	answer := resp.Resources[0]
	if err := codeErr(answer.ErrorCode); err != nil {
		return nil, fmt.Errorf("DescribeConfigs of broker %d at %s: %w", id, n.addr, err)
	}
	out := make([]facts.Setting, 0, len(answer.Configs))
	for _, c := range answer.Configs {
		one := facts.Setting{Name: c.Name, Null: c.Value == nil, Sensitive: c.IsSensitive, Source: sourceOf(c.Source)}
		if !c.IsSensitive {
			one.Value = optional(c.Value)
		}
		out = append(out, one)
	}
	return out, nil
}

func sourceOf(s kmsg.ConfigSource) string {
	switch s {
	case kmsg.ConfigSourceDynamicBrokerConfig:
		return "dynamic-broker"
	case kmsg.ConfigSourceDynamicDefaultBrokerConfig:
		return "dynamic-default"
	case kmsg.ConfigSourceStaticBrokerConfig:
		return "static"
	case kmsg.ConfigSourceDefaultConfig:
		return "default"
	}
	return "other"
}

// LogDir is one log directory as its broker sees it; Err is why it cannot use it.
type LogDir struct {
	Path string
	Err  error
}

// LogDirs asks one broker for its log directories, without their contents.
func (b *Brokers) LogDirs(ctx context.Context, host string, port int) ([]LogDir, error) {
	n := b.nodeAt(host, port)
	resp, err := n.describeLogDirs(ctx, []kmsg.DescribeLogDirsRequestTopic{}) // null would list every partition
	if err != nil {
		return nil, err
	}
	if len(resp.Dirs) == 0 {
		// Before version 3 a refusal is an empty answer.
		return nil, fmt.Errorf("DescribeLogDirs at %s returned no directory", n.addr)
	}
	out := make([]LogDir, 0, len(resp.Dirs))
	for _, d := range resp.Dirs {
		out = append(out, LogDir{Path: d.Dir, Err: codeErr(d.ErrorCode)})
	}
	return out, nil
}

// releaseOf is the minor release that offers exactly these requests, such as
// "3.9"; empty when none does. A patch release cannot be told from outside.
func releaseOf(resp *kmsg.ApiVersionsResponse) string {
	guess := kversion.FromApiVersionsResponse(resp).VersionGuess()
	release, ok := strings.CutPrefix(guess, "v")
	if !ok || strings.ContainsAny(release, " ") {
		return ""
	}
	return release
}
