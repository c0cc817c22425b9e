# Sourced by 'dev' and the scripts of CI and the suites: puts what .ci/install has installed on the PATH.
# shellcheck shell=sh

tools=${TEST_TOOLS:-${XDG_CACHE_HOME:-${HOME:-}/.cache}/logkv-tools}
export TEST_TOOLS="$tools"
case :$PATH: in *":$tools/bin:"*) ;; *) PATH=$tools/bin:$PATH ;; esac

# Creates the environment that the file $1 describes, unless it is up to date, and links the programs that
# the other arguments name. Its own bin stays off the PATH, where its Python or OpenSSL would hide the system's.
from_conda() {
    prefix=$tools/$(basename "$1" .yml)
    if ! cmp -s "$1" "$prefix/installed.yml"; then
        command -v micromamba >/dev/null || {
            echo "micromamba must be on the PATH, to install the programs of $1" >&2
            return 2
        }
        rm -rf "$prefix"
        micromamba create --quiet --yes --no-rc --prefix "$prefix" --file "$1" && cp "$1" "$prefix/installed.yml" || return
    fi
    shift
    mkdir -p "$tools/bin"
    for program; do # NAME, or NAME=ALIAS
        ln -sf "$prefix/bin/${program%=*}" "$tools/bin/${program#*=}"
    done
}
