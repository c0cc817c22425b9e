#!/bin/dash
# Runs a command of logkv, or one that the images of Redis and Valkey accept.
# shellcheck disable=SC2016 # the code in single quotes is for other shells

# A shell does not pass SIGTERM on to its commands. So this code runs its arguments as a process group, signals the
# whole group, and waits until that is empty. Without descriptor 3, a background command would lose the standard input.
supervisor='stop() {
    trap "" TERM INT
    kill -TERM -$!
    wait $!
    status=$?
    while kill -0 -$! 2>/dev/null; do sleep 0.1; done
    exit $status
}
trap stop TERM INT
{ setsid "$@" <&3 3<&- & } 3<&0
wait $!'

# Runs a shell, under the supervisor if the script of its -c starts a server. That script moves from the arguments
# to a variable, because the process list would show a password in it. The underscores protect the service's variables.
run_shell() {
    _expected=name _has_script=no _script=''
    for _argument; do
        shift
        case $_expected:$_argument in
        name:*) _expected=option ;; # the name of the shell, or the one after -o
        option:--*) ;;
        option:[-+]*)
            case $_argument in *c*) _has_script=yes ;; esac
            case $_argument in *[oO]*) _expected=name ;; esac
            ;;
        option:*)
            _expected=rest
            case $_has_script:$_argument in
            no:* | *'exec logkv'*) ;;
            *redis-server* | *valkey-server* | *'logkv serve'* | *docker-entrypoint.sh*)
                _script=$_argument
                _argument='trap "wait; exit" TERM; eval "$_LOGKV_SCRIPT"'
                ;;
            esac
            ;;
        esac
        set -- "$@" "$_argument"
    done
    [ -n "$_script" ] || exec "$@"
    _LOGKV_SCRIPT=$_script exec dash -c "$supervisor" supervisor "$@"
}

case ${1:---help} in
--help | -h | --version | -V | --debug) exec setpriv --no-new-privs logkv "$@" ;;
-* | *.conf) exec redis-server "$@" ;;
sh | ash | dash | bash | */bin/sh | */bin/ash | */bin/dash | */bin/bash) run_shell "$@" ;;
redis-* | valkey-* | docker-entrypoint.sh | env | */*) exec "$@" ;;
*) exec setpriv --no-new-privs logkv "$@" ;;
esac
