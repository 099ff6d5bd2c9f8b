package deliver

import (
	"cmp"
	"context"
	"errors"
	"path"
	"strings"

	"migrator/internal/configgen"
	"migrator/internal/remote/trial"
)

// printFiles prints the readable files in or below its arguments, each followed by a zero byte.
const printFiles = `show() {
  for file; do
    if [ -d "$file" ]; then [ -L "$file" ] || show "$file"/* "$file"/.[!.]*
    elif [ -f "$file" ] && [ -r "$file" ]; then tr -d '\000' <"$file" && printf '\000' || exit
    fi
  done
}
show "$@"`

// secretFiles reads them in a container, which sees them as the entrypoint does.
func (c trialContainer) secretFiles(ctx context.Context) (out trial.Secrets) {
	paths := c.secretPaths()
	if len(paths) == 0 {
		return out
	}
	res, err := c.script(ctx, printFiles, paths...)
	if err != nil || res.Exit != 0 {
		out.Unread = errors.New("the service's secret files could not be read")
	}
	out.Values = strings.Split(res.Output(), "\x00")
	return out
}

// secretPaths are the service's secrets, the mounts whose paths suggest secrets, and the files
// in variables such as KAFKA_PASSWORD_FILE.
func (c trialContainer) secretPaths() []string {
	var paths []string
	for _, entry := range c.service.Secrets {
		fields, _ := entry.(object)
		source, _ := fields["source"].(string)
		target, _ := fields["target"].(string)
		if !path.IsAbs(target) {
			target = path.Join("/run/secrets", cmp.Or(target, source))
		}
		paths = append(paths, target)
	}
	kept, _ := c.mounts()
	for _, m := range kept {
		if configgen.Secret(m.Target) || configgen.Secret(path.Base(m.Source)) {
			paths = append(paths, m.Target)
		}
	}
	for name, value := range c.service.Environment {
		if subject, isFile := strings.CutSuffix(name, "_FILE"); isFile && value != nil && configgen.Secret(subject) {
			paths = append(paths, *value)
		}
	}
	return paths
}
