# shellcheck shell=bash
# Sourced by the benchmark scripts.
BENCHMARKS=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
REPOSITORY=${BENCHMARKS%/verify/benchmarks}
# bench-compare selects the checkout whose classes run.
RUN_JAVA=${QUORUMLB_MEASURED:-$REPOSITORY}/verify/tools/run-java

LBNODE=$REPOSITORY/node/src/main/launcher/lbnode

# Runs a program that is not measured itself, such as a load generator.
# run_java [JVM-OPTION...] CLASS [ARGUMENT...]
run_java() { "$RUN_JAVA" verify/benchmarks "$@"; }

# Prints the JVM flags of a launcher, one per line: those that precede the user's own.
launcher_flags() {
  sed '/^ *#/d; /_JAVA_OPTS:-/q' "$1" | tr ' ' '\n' | grep -E '^-(X|D[a-z]|-enable-native-access|-sun-misc)' \
    || { echo "found no JVM flags in $1" >&2; return 1; }
}

# Runs product code with the JVM flags of a launcher. Later options override them.
# run_like LAUNCHER MODULE [JVM-OPTION...] CLASS [ARGUMENT...]
run_like() {
  local flags
  flags=$(launcher_flags "$1") || return
  # shellcheck disable=SC2086 # the variable holds several arguments
  "$RUN_JAVA" "$2" $flags "${@:3}"
}

# Runs a benchmark of a node's code with the JVM flags of lbnode, including LBNODE_JAVA_OPTS.
# run_node [JVM-OPTION...] CLASS [ARGUMENT...]
run_node() {
  # shellcheck disable=SC2086 # the variable holds several arguments
  run_like "$LBNODE" "${MODULE_UNDER_TEST:-verify/benchmarks}" ${LBNODE_JAVA_OPTS:-} "$@"
}

# Compiles the benchmarks, then reports the load: figures from a busy host are only upper bounds.
prepare_java() {
  run_java --version > /dev/null
  echo "load $(cut -d' ' -f1 /proc/loadavg) on $(nproc) cores; figures from a busy host are upper bounds" >&2
}
