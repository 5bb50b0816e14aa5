#!/usr/bin/env bash
# Runs the tests of all packages except the suites, which make has targets for, and lists the packages that took longest.
# With the argument "quick", it leaves out the packages whose tests start an API server, and with "servers" it runs only those.
# The Makefile describes RACE and COUNT.
set -euo pipefail
go=${GO:-go}
module=$("$go" list -m)

# The packages for RACE=concurrent: they share state between goroutines, and their tests exercise that. The race detector compiles all
# dependencies again, so none of them may import Helm, Kustomize or KubeVela's providers. RACE=1 covers those that do.
concurrent=(
	agent/apply agent/background agent/owned agent/tracker cli/terminal dispatch/ocm fleet/ocm/internal/reconcile fleet/ocm/work
	fleet/process hub/internal/secrets hub/keys hub/packages/git hub/rollout internal/platform/bytecache internal/platform/leader
	shared/evaluate shared/resourceversion shared/worker
)
# These take longest, so they start first, and the others are linked and run while these wait for their API servers.
slow=(agent/integration hub/change agent/helm fleet/ocm/conformance hub/packages hub/vald/lifecycle)

# paths prints the import paths of folders, in their order. It fails if one does not exist.
paths() { "$go" list -find "${@/#/./}"; }
# select_packages prints the packages of the first list that are in the second one, or with -v those that are not.
select_packages() { grep "${@:3}" -Fx -e "$2" <<<"$1" || [ $? = 1 ]; }

tested=$("$go" list -find -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./... | grep -vE "^$module/test/(cli|e2e|fault|flux|gitea|gitops|kpt|ui|upgrade)(/|$)")
tested=$({ paths "${slow[@]}" && echo "$tested"; } | awk '!seen[$0]++')
# Every API server is started by fleet/embedded, so a new package sorts itself.
with_server=$("$go" list -test -f '{{.ImportPath}} {{.Deps}}' $tested | awk '/\/fleet\/embedded[] ]/ && sub(/\.test$/, "", $1) { print $1 }')
case ${1:-all} in
all) ;;
quick) tested=$(select_packages "$tested" "$with_server" -v) ;;
servers) tested=$(select_packages "$tested" "$with_server") ;;
*) echo "the argument is '$1': use quick, servers or none" >&2 && exit 2 ;;
esac
case ${RACE:-0} in
0) raced= ;;
1) raced=$tested ;;
concurrent) raced=$(paths "${concurrent[@]}") ;;
*) echo "RACE is '$RACE': use 0, 1 or concurrent" >&2 && exit 2 ;;
esac

# Collecting garbage less often saves a fifth of the processor time, in the API servers too.
export GOGC=300
# By default, the race detector waits a second at exit for late reports. The tests have stopped their goroutines by then.
export GORACE=atexit_sleep_ms=10
output=$(mktemp)
trap 'rm -f "$output"' EXIT
failed=0

# Most tests wait for an API server, so more of them run at once than there are processors. The compiler and the linker only get the
# processor time that tests leave, so a busy machine starts fewer tests. 'make lint' vets all packages already.
run_tests() {
	"$go" test -vet=off -toolexec='nice -n 19' -timeout 30m -p "$(($(getconf _NPROCESSORS_ONLN) + 1))" -parallel 6 ${COUNT:+-count="$COUNT"} "$@" |
		tee -a "$output" || failed=$?
}
without_race=$(select_packages "$tested" "$raced" -v)
with_race=$(select_packages "$tested" "$raced")
[ -z "$without_race" ] || run_tests $without_race
[ -z "$with_race" ] || CGO_ENABLED=1 run_tests -race $with_race

echo "The packages that took longest:"
awk '$1 == "ok" && $3 ~ /s$/ || $1 == "FAIL" && NF == 3 { print $3, $2 }' "$output" | sort -rn | sed -n 1,20p
exit "$failed"
