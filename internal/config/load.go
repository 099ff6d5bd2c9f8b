package config

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"migrator/internal/base/limit"
	"migrator/internal/base/textfile"
)

// Load reads and judges a migrations.yaml, or a folder of them. Faults of a file
// come as *Problems, a file that cannot be read as the system's error.
func Load(path string) (File, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return loadFolder(path)
	}
	data, err := readBounded(path)
	if err != nil {
		return File{}, err
	}
	return Parse(path, data)
}

func readBounded(path string) ([]byte, error) {
	data, err := limit.ConfigFile.ReadFile(path)
	if exceeded, ok := errors.AsType[limit.ExceededError](err); ok {
		return nil, &Problems{Path: path, List: []Problem{{Line: 1, Column: 1, Message: exceeded.Error()}}}
	}
	if errors.Is(err, os.ErrPermission) {
		return nil, fmt.Errorf("read configuration: %w: make it readable for the user that runs migrator (UID %d)", err, os.Geteuid())
	}
	if err != nil {
		return nil, fmt.Errorf("read configuration: %w", err)
	}
	return data, nil
}

// LoadLogin reads what is needed to look at a cluster that has no migrations.yaml
// yet: the keys tls, digest and sasl below zookeeper and kafka, or a client.properties.
func LoadLogin(path string) (Credentials, error) {
	data, err := readBounded(path)
	if err != nil {
		return Credentials{}, err
	}
	c := &checker{}
	raw, ok := loadClientLogin(path, data)
	if !ok {
		c = decode(data, &raw, "the file is empty: it needs a `zookeeper` or `kafka` section with the connection settings")
		if c.doc == nil {
			return Credentials{}, c.verdict(path)
		}
	}
	c.clientFile("kafka", "", &raw.Kafka)
	c.zooKeeperClientFile("zookeeper", &raw.ZooKeeper)
	var m Migration
	c.zooKeeperLogin("zookeeper", raw.ZooKeeper, &m)
	c.kafkaLogin("kafka", raw.Kafka, &m)
	return Credentials{m.ZooKeeper, m.Kafka, c.warnings}, c.verdict(path)
}

// Credentials are how to connect to a cluster that has no migrations.yaml.
type Credentials struct {
	ZooKeeper ZooKeeper
	Kafka     Kafka
	Warnings  []Problem
}

// Parse judges the text of a migrations.yaml; path is only shown. Everything is
// reported at once, except behind text that is no YAML.
func Parse(path string, data []byte) (File, error) {
	return judge(path, []configFile{readConfigFile("", data)})
}

// verdict is every problem in the order of the file's lines, or nil.
func (c *checker) verdict(path string) error {
	if len(c.problems) == 0 {
		return nil
	}
	return &Problems{Path: path, List: c.groupedProblems()}
}

// decode fills raw from a text. The checker has no document where there is none, and
// says why: empty is the word for a file with nothing in it.
func decode(data []byte, raw any, empty string) *checker {
	data, err := textfile.DecodeUTF8(data)
	c := &checker{open: placeholderLines(data), sizes: map[string]int{}, owners: map[string]string{}}
	if bad, ok := errors.AsType[*textfile.EncodingError](err); ok {
		c.addAt(place{bad.Line, bad.Column}, "", "%s", bad.Problem)
		return c
	}
	if at := bytes.IndexFunc(data, unreadable); at >= 0 {
		line := 1 + bytes.Count(data[:at], []byte("\n"))
		c.addAt(place{line, at - bytes.LastIndexByte(data[:at], '\n')}, "", "contains a control character")
		return c
	}
	tree := c.parse(data, reflect.TypeOf(raw))
	if tree == nil {
		return c
	}
	for _, d := range tree.Docs {
		switch {
		case d.Body == nil || d.Body.Type() == ast.CommentType || d.Body.Type() == ast.DirectiveType || d.Body.Type() == ast.NullType:
		case c.doc != nil:
			c.addAt(start(d.Body), "", "a second YAML document is not allowed: put all migrations in one list")
			c.doc = nil
			return c
		default:
			c.doc = d.Body
		}
	}
	if c.doc == nil {
		c.addAt(place{1, 1}, "", "%s", empty)
		return c
	}
	c.read(raw)
	return c
}

func unreadable(r rune) bool {
	return r < ' ' && !strings.ContainsRune("\n\r\t", r)
}
