#!/bin/sh
# Checks our workflow and the example jobs with actionlint, and with the copy of GitLab's schema in check-jsonschema.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

sh deploy/package/tool.sh "$work" github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
echo 'self-hosted-runner: {labels: [staging, suites]}' >"$work/actionlint.yaml"
"$work/actionlint" -config-file "$work/actionlint.yaml" docs/ci/github-actions.yml .github/workflows/*.yml

python3 -m pip install --quiet --target "$work/python" check-jsonschema==0.40.0
PYTHONPATH="$work/python" python3 -m check_jsonschema --builtin-schema vendor.gitlab-ci --data-transform gitlab-ci docs/ci/gitlab-ci.yml
