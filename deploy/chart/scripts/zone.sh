#!/bin/sh
# Writes the zone of this pod's machine to /tmp/zone. The downward API has no labels of Nodes.
set -eu
case $KUBERNETES_SERVICE_HOST in
*:*) host=[$KUBERNETES_SERVICE_HOST] ;;
*) host=$KUBERNETES_SERVICE_HOST ;;
esac

printf 'Authorization: Bearer %s\n' "$(cat /etc/logkv/api/token)" |
    curl --silent --show-error --fail --max-time 30 --cacert /etc/logkv/api/ca.crt --header @- \
        "https://$host:$KUBERNETES_SERVICE_PORT/api/v1/nodes/$MACHINE?pretty=true" |
    sed -n 's|^ *"topology.kubernetes.io/zone": "\([^"]*\)".*|\1|p' | head -n 1 >/tmp/zone

if [ ! -s /tmp/zone ]; then
    echo "cannot read the label topology.kubernetes.io/zone of $MACHINE" >&2
    exit 1
fi
