{{- if eq (include "logkv.role" .) "peer" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "logkv.name" . }}
  labels: {{- include "logkv.labels" . | nindent 4 }}
spec:
  # A shard has three replicas, however many nodes there are.
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "logkv.selector" . | nindent 6 }}
{{- end }}
