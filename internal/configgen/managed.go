package configgen

import (
	"fmt"
	"regexp"
	"strings"
)

// configManagers maps each configuration management tool to the source from which it regenerates
// files.
func configManagers() map[string]string {
	return map[string]string{
		"ansible": "its templates", "puppet": "its manifests", "chef": "its templates", "salt": "its states", "saltstack": "its states",
		"cfengine": "its promises", "rudder": "its directives", "terraform": "its configuration", "confd": "its templates", "consul-template": "its templates",
		"helm": "the values of its chart", "ambari": "Ambari's configuration", "cloudera": "Cloudera Manager's configuration",
	}
}

const (
	toolExpr    = `\b(ansible|puppet|chef|salt|saltstack|cfengine|rudder|terraform|confd|consul-template|helm|ambari|cloudera)\b`
	managedExpr = `\b(?:managed|maintained|controlled|(?:auto-?)?generated)\b`
)

var (
	managedByToolPattern = regexp.MustCompile(managedExpr + `(?: [\w'-]+){0,3}? (?:by|with|via|using|through|from|in) (?:[\w'-]+ ){0,2}?` + toolExpr)
	toolManagedPattern   = regexp.MustCompile(toolExpr + `[ -](?:is |has )?` + managedExpr)
	// negationPattern matches wording for a file that is not, or is no longer, managed.
	negationPattern = regexp.MustCompile(`\b(?:until|till|formerly|previously|no longer|never|used to be|once|not (?:yet )?` + managedExpr + `|(?:was|were|been) (?:managed|maintained|controlled))\b`)
	// sentenceEndPattern matches closing punctuation, or a comment line without words.
	sentenceEndPattern = regexp.MustCompile(`[.;!?](?:\s|$)|\n[\s#!*=-]*\n`)
	separatorPattern   = regexp.MustCompile(`[\s#!*=:,]+`)
)

// managedBy finds a tool that a comment mentions next to a word such as managed, maintained or
// generated. text must be lowercase.
func managedBy(text string) (Generated, bool) {
	for _, sentence := range sentenceEndPattern.Split(text, -1) {
		sentence = strings.TrimSpace(separatorPattern.ReplaceAllString(sentence, " "))
		for _, pattern := range []*regexp.Regexp{managedByToolPattern, toolManagedPattern} {
			if m := pattern.FindStringSubmatch(sentence); m != nil && !negationPattern.MatchString(sentence) {
				return Generated{By: strings.ToUpper(m[1][:1]) + m[1][1:], From: configManagers()[m[1]], Sign: fmt.Sprintf("a comment says %q", bounded(m[0]))}, true
			}
		}
	}
	return Generated{}, false
}
