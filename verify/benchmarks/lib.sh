# shellcheck shell=bash
# Sourced by the benchmark scripts.
BENCHMARKS=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
REPOSITORY=${BENCHMARKS%/verify/benchmarks}

# run_java [JVM-OPTION...] CLASS [ARGUMENT...]
run_java() { "$REPOSITORY/verify/tools/run-java" verify/benchmarks "$@"; }

# Compiles the benchmarks, then reports the load: figures from a busy host are only upper bounds.
prepare_java() {
  run_java --version > /dev/null
  echo "load $(cut -d' ' -f1 /proc/loadavg) on $(nproc) cores; figures from a busy host are upper bounds" >&2
}
