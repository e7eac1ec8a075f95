# shellcheck shell=sh
# Sourced by the launchers if their distribution has no bundled runtime.

# find_java NAME HOME: sets `java` to the first Java 25 or newer of: JAVA_HOME, the JDK that `make build` recorded in
# HOME/java-home, the PATH, and /usr/lib/jvm (or QUORUMLB_JVM_DIRECTORY). Otherwise prints an error and fails.
find_java() {
    built='' older=''
    [ ! -r "$2/java-home" ] || IFS='' read -r built < "$2/java-home"
    for java in "${JAVA_HOME:+$JAVA_HOME/bin/java}" "${built:+$built/bin/java}" "$(command -v java || true)" \
        "${QUORUMLB_JVM_DIRECTORY:-/usr/lib/jvm}"/*/bin/java; do
        [ -x "$java" ] || continue
        release=$(readlink -f -- "$java")
        release=${release%/*}/../release
        # A wrapper script has no such file. Asking it for its version would double the start time.
        [ -r "$release" ] || return 0
        version=$(sed -n 's/^JAVA_VERSION=//p' "$release")
        case $version in
            \"2[5-9]* | \"[3-9][0-9]*) return 0 ;;
        esac
        older=${older:-"'$java' is $version, "}
    done
    echo "$1: ${older}Java 25 is needed; install it, or point JAVA_HOME at it" >&2
    return 1
}
