# Sourced by the launcher before it starts a JVM: replaces the C locale with C.UTF-8.
#
# In the C locale, which is common in cron jobs and containers, the JVM can neither decode non-ASCII arguments nor open files
# with non-ASCII names. The same applies to a locale that is not installed. If C.UTF-8 is unavailable, this has no effect and
# the CLI rejects such arguments. Without the 'locale' command, as with musl, only the environment variables are checked.
case ${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in
C | POSIX) charmap=US-ASCII ;;
*) charmap=$(locale charmap 2>/dev/null) || charmap= ;;
esac
case $charmap in
ANSI_X3.4-1968 | US-ASCII)
    LC_ALL=C.UTF-8
    export LC_ALL
    ;;
esac
