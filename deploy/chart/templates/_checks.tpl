{{- define "logkv.checkValues" }}
{{- if gt (len (include "logkv.name" .)) 52 }}
  {{- fail "the release's name is too long: a StatefulSet's name has at most 52 characters" }}
{{- else if and .Values.tls.verifyClients (not .Values.tls.secret) }}
  {{- fail "tls.verifyClients needs tls.secret" }}
{{- else if and .Values.restore.until (not .Values.restore.from) }}
  {{- fail "restore.until needs restore.from" }}
{{- else if and (or .Values.cluster.zones .Values.cluster.fromStandalone) (not .Values.cluster.enabled) }}
  {{- fail "cluster.zones and cluster.fromStandalone need cluster.enabled" }}
{{- end }}
{{- end }}

{{/* Compares the values with what is running. 'helm template' sees nothing, and passes. */}}
{{- define "logkv.checkUpgrade" }}
{{- $name := include "logkv.name" . }}
{{- $role := include "logkv.role" . }}
{{- $override := "checkUpgrades=false skips this check" }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}

{{- range $ordinal := list 1 2 }}
  {{- $claim := printf "data-%s-%d" $name $ordinal }}
  {{- if and (ne $role "peer") (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim) }}
    {{- fail (printf "these values run a single pod, but the claim %s belongs to a cluster; %s" $claim $override) }}
  {{- end }}
{{- end }}

{{- if and (eq $role "peer") (eq (dig "metadata" "labels" "app.kubernetes.io/component" "" $running) "standalone") }}
  {{- fail (printf "a standalone server becomes a cluster with cluster.fromStandalone; %s" $override) }}
{{- end }}

{{- /* With parallel pod management, a rolling update stops a pod even if a lower one is down. */}}
{{- if dig "status" "readyReplicas" 0 $running }}
  {{- range $ordinal := until (int $running.spec.replicas) }}
    {{- $pod := printf "%s-%d" $name $ordinal }}
    {{- $isReady := false }}
    {{- $found := lookup "v1" "Pod" $.Release.Namespace $pod }}
    {{- range dig "status" "conditions" list $found }}
      {{- if and (eq .type "Ready") (eq .status "True") }}{{ $isReady = true }}{{ end }}
    {{- end }}
    {{- $stays := lt $ordinal (int (include "logkv.replicas" $)) }}
    {{- /* A terminating pod keeps its Ready condition until its probe fails. */}}
    {{- if and $stays (or (not $isReady) (dig "metadata" "deletionTimestamp" "" $found)) }}
      {{- fail (printf "%s is not ready, so restarting another pod could stop the cluster; %s" $pod $override) }}
    {{- else if and $isReady (not $stays) }}
      {{- fail (printf "%s is still a member: run 'logkv cluster remove' first; %s" $pod $override) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
