#!/usr/bin/env bash
# .ci/nightly.sh SUITE: installs a suite's system packages on a disposable Ubuntu 24.04 runner, and runs it.
# The programs of .ci/tools.yml must be on the PATH. Without an argument, prints the nightly suites as JSON.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
if [ $# -eq 0 ]; then
    # A shared runner cannot measure speed.
    echo "[$(./dev | awk '/^      [a-z]/ && $1 != "s3-speed" { print "\"" $1 "\"" }' | paste -sd ,)]"
    exit
fi

add_packages() {
    sudo apt-get install -y --no-install-recommends "$@"
}

sudo sed -i 's/^Types: deb$/Types: deb deb-src/' /etc/apt/sources.list.d/ubuntu.sources
sudo apt-get update
add_packages redis-server nftables
sudo systemctl stop redis-server # the suites start their own

command=(./dev suite "$1")
case $1 in
redis-suite)
    add_packages tcl dpkg-dev
    sources=$(mktemp -d)
    (cd "$sources" && apt-get source redis)
    command+=("-Dlogkv.redis.source=$(echo "$sources"/redis-*/)")
    ;;
applications | sentinel)
    add_packages ruby-dev python3-celery python3-redis python3-rq
    sudo gem install sidekiq -v 8.1.7
    ;;
archive | image | chart) add_packages debootstrap debian-archive-keyring bubblewrap buildah etcd-server ;;
dashboards) add_packages prometheus ;;
esac

case $1 in # these create namespaces or control groups, or install a package
archive | image | chart | dashboards | command | faults | copy | memory)
    command=(sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "${command[@]}")
    ;;
esac
exec "${command[@]}"
