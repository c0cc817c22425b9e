#!/bin/dash
# Runs a command of logkv, or one that the images of Redis and Valkey accept.
# shellcheck disable=SC2016 # the code in single quotes is for other shells

# A shell does not pass SIGTERM on to its commands. So this code runs its arguments as a process group, and signals
# the whole group. Without descriptor 3, a background command would lose the standard input.
supervisor='trap "trap \"\" TERM INT; kill -TERM -\$!; wait \$!; exit \$?" TERM INT
{ setsid "$@" <&3 3<&- & } 3<&0
wait $!'

# Runs a shell, under the supervisor if the script of its -c starts a server without 'exec'. That script moves
# from the arguments to a variable, because the process list would show a password in it.
run_shell() {
    previous='' script=''
    for argument; do
        shift
        case $script$previous:$argument in
        *'exec redis-server'* | *'exec valkey-server'* | *'exec logkv'*) ;;
        -c:*redis-server* | -c:*valkey-server* | -c:*'logkv serve'* | -c:*docker-entrypoint.sh*)
            script=$argument
            argument='trap "wait; exit" TERM; eval "$_LOGKV_SCRIPT"'
            ;;
        esac
        case $argument in --*) ;; -*c*) previous=-c ;; [!-]*) previous='' ;; esac
        set -- "$@" "$argument"
    done
    [ -n "$script" ] || exec "$@"
    _LOGKV_SCRIPT=$script exec dash -c "$supervisor" supervisor "$@"
}

case ${1:---help} in
--help | -h | --version | -V | --debug) exec setpriv --no-new-privs logkv "$@" ;;
-* | *.conf) exec redis-server "$@" ;;
sh | ash | dash | bash | */bin/sh | */bin/ash | */bin/dash | */bin/bash) run_shell "$@" ;;
redis-* | valkey-* | docker-entrypoint.sh | env | */*) exec "$@" ;;
*) exec setpriv --no-new-privs logkv "$@" ;;
esac
