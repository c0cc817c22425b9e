{{- /* Each Secret is generated once, and outlives the release as the volumes do. */}}
{{- if not .Values.passwordSecret }}
{{- $name := include "logkv.passwordSecret" . }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "logkv.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  password: {{ lookup "v1" "Secret" .Release.Namespace $name | dig "data" "password" (randAlphaNum 32 | b64enc) | quote }}
{{- end }}
{{- if and .Values.cluster.enabled (not .Values.cluster.tlsSecret) }}
{{- $name := include "logkv.clusterTlsSecret" . }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $name }}
  labels: {{- include "logkv.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- with lookup "v1" "Secret" .Release.Namespace $name }}
  {{- toYaml .data | nindent 2 }}
  {{- else }}
  {{- $authority := genCA "LogKV cluster" 3650 }}
  {{- $node := genSignedCert "LogKV node" nil (list (printf "*.%s" (include "logkv.podDomain" .))) 3650 $authority }}
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $node.Cert }}
  tls.key: {{ b64enc $node.Key }}
  {{- end }}
{{- end }}
