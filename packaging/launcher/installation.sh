# Sourced by the 'logkv' launcher of an installed copy. Only 'serve --make-cache' writes to the installation.
# shellcheck shell=sh disable=SC2034,SC2154 # variables are shared with the launcher

root=${here%/*}
parts=$root/launcher
program=java
base=$root
lists=$parts/jars.list
server_cache=$parts/serve.aot
node_cache=$parts/serve-node.aot

case ${XDG_CACHE_HOME:-} in
/*) state=$XDG_CACHE_HOME/logkv/${project.version} ;;
*) state=${HOME:-/nonexistent}/.cache/logkv/${project.version} ;;
esac
# A bundled runtime takes precedence over JAVA_HOME, which is usually set for other programs.
if [ -x "$root/runtime/bin/java" ]; then
    export JAVA_HOME="$root/runtime"
    state=$state-bundled
fi
[ -d "$state" ] || (umask 077 && mkdir -p "$state") 2>/dev/null || :
# Must be owned by this user, since write access to it controls which JVM runs.
{ [ -O "$state" ] && [ -w "$state" ]; } || state=

# Builds the startup caches on the second run, so that a single run, as in a container, does not wait a few
# seconds for them. They are specific to one JVM and are rebuilt when it changes. A failure is not retried.
# Commands that need the server's jars do not use them. They are not built while memory is scarce.
prepare() {
    [ -n "$state" ] && [ -n "$found_for" ] && [ -z "$needs$heap" ] || return 0
    jvm=
    while [ -z "$jvm" ] && IFS= read -r line; do
        case $line in
        JAVA_RUNTIME_VERSION=*) jvm=$line ;;
        esac
    done 2>/dev/null <"$JAVA_HOME/release" || :
    IFS= read -r made_for 2>/dev/null <"$state/classes.jvm" || made_for=none
    if [ "$made_for" != "$jvm" ] && printf '%s\n' "$jvm" 2>/dev/null >"$state/classes.jvm"; then
        [ ! -t 2 ] || echo "logkv: building caches to speed up later commands ..." >&2
        make_caches >/dev/null 2>&1 </dev/null || :
    fi
}
