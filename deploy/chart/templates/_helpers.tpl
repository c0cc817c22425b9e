{{- define "logkv.name" -}}
{{ .Release.Name }}{{ if not (contains "logkv" .Release.Name) }}-logkv{{ end }}
{{- end }}

{{/* The domain below which each pod has its name. */}}
{{- define "logkv.podDomain" -}}
{{ include "logkv.name" . }}-pods.{{ .Release.Namespace }}.svc.{{ .Values.dnsDomain }}
{{- end }}

{{- define "logkv.passwordSecret" -}}
{{ .Values.passwordSecret | default (printf "%s-password" (include "logkv.name" .)) }}
{{- end }}

{{- define "logkv.clusterTlsSecret" -}}
{{ .Values.cluster.tlsSecret | default (printf "%s-cluster-tls" (include "logkv.name" .)) }}
{{- end }}

{{/*
standalone, founder or peer. A founder always runs alone: beside other pods, it would found a second
cluster after losing its volume.
*/}}
{{- define "logkv.role" -}}
{{- if not .Values.cluster.enabled }}standalone
{{- else if or .Values.restore.from .Values.cluster.fromStandalone }}founder
{{- else }}peer
{{- end }}
{{- end }}

{{- define "logkv.replicas" -}}
{{ eq (include "logkv.role" .) "peer" | ternary .Values.cluster.nodes 1 }}
{{- end }}

{{/* Always the first three pods, so that scaling restarts none. */}}
{{- define "logkv.peers" -}}
{{- range until 3 }}{{ if . }},{{ end }}{{ include "logkv.name" $ }}-{{ . }}.{{ include "logkv.podDomain" $ }}:6379{{ end }}
{{- end }}

{{- define "logkv.selector" -}}
app.kubernetes.io/name: logkv
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{- define "logkv.labels" -}}
{{ include "logkv.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: logkv-{{ .Chart.Version | replace "+" "_" }}
{{- end }}
