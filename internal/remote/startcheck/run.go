package startcheck

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/remote"
)

var (
	errNoProcess = errors.New("its process is not running, or is not visible")
	errNoUser    = errors.New("migrator cannot run commands as the user of its process")
)

// runAs runs a shell script, followed by its arguments, with the first of the prefixes that works.
// The script prints "probing" first, which distinguishes its output from that of a prefix.
func runAs(ctx context.Context, host remote.Node, inside []string, prefixes [][]string, script []string, input []byte) (string, error) {
	for _, prefix := range prefixes {
		text, err := remote.Feed(ctx, host, slices.Concat(inside, prefix, []string{"sh", "-c"}, script), input)
		var absent *remote.NotStartedError
		if err != nil && !(errors.As(err, &absent) && absent.NoProgram()) {
			return "", err
		}
		if _, answer, began := strings.Cut("\n"+text, "\nprobing\n"); began {
			return answer, nil
		}
	}
	return "", errNoUser
}

// printed quotes the output of a check that did not finish.
func printed(answer string) string {
	lines := slices.DeleteFunc(strings.Split(strings.TrimSpace(answer), "\n"), func(line string) bool { return strings.HasPrefix(line, "log4j:") })
	return fmt.Sprintf("the check printed %q", sanitize.Line(configgen.RedactText(strings.Join(lines, "\n"))))
}
