package ci_test

import (
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
)

// example contains the shell steps of an example job.
type example struct {
	steps  []step // the last one is the rehearsal
	always []step // these also run after a cancellation
}

type step struct {
	script string
	env    map[string]string
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readExample(t *testing.T, name string) []byte {
	t.Helper()
	text, err := os.ReadFile("docs/ci/" + name)
	must(t, err)
	return text
}

func gitHubExample(t *testing.T) (e example) {
	var file struct {
		On struct {
			Dispatch struct {
				Inputs map[string]struct{ Default string }
			} `yaml:"workflow_dispatch"`
		}
		Jobs map[string]struct {
			Env   map[string]string
			Steps []struct {
				Run, If string
				Env     map[string]string
			}
		}
	}
	must(t, yaml.Unmarshal(readExample(t, "github-actions.yml"), &file))
	for _, s := range file.Jobs["rehearse"].Steps {
		env := map[string]string{}
		maps.Copy(env, file.Jobs["rehearse"].Env)
		for key, value := range s.Env {
			if env[key] = value; strings.Contains(value, "inputs.arguments") {
				env[key] = file.On.Dispatch.Inputs["arguments"].Default
			}
		}
		switch {
		case s.Run == "":
		case s.If == "always()":
			e.always = append(e.always, step{s.Run, env})
		default:
			e.steps = append(e.steps, step{s.Run, env})
		}
	}
	return e
}

func gitLabExample(t *testing.T) example {
	var file map[string]struct {
		Variables map[string]string
		Script    []string
		After     []string `yaml:"after_script"`
	}
	must(t, yaml.Unmarshal(readExample(t, "gitlab-ci.yml"), &file))
	job := file["rehearse"]
	// The runner evaluates the commands in a subshell, and traps SIGTERM in the outer shell.
	wrap := func(commands []string) []step {
		return []step{{"trap exit TERM\ntrue | (\n" + strings.Join(commands, "\n") + "\n:)\nexit 0", job.Variables}}
	}
	return example{steps: wrap(job.Script), always: wrap(job.After)}
}

func jenkinsExample(t *testing.T) example {
	stages, post, _ := strings.Cut(string(readExample(t, "Jenkinsfile")), "post {")
	env := map[string]string{}
	for _, m := range regexp.MustCompile(`(\w+) = '(.*?)'`).FindAllStringSubmatch(stages, -1) {
		env[m[1]] = m[2]
	}
	stepsIn := func(text string) (steps []step) {
		for _, m := range regexp.MustCompile(`(?m)^\s*sh '(.*?)'`).FindAllStringSubmatch(text, -1) {
			steps = append(steps, step{m[1], env})
		}
		return steps
	}
	return example{steps: stepsIn(stages), always: stepsIn(post)}
}
