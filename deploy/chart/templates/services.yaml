apiVersion: v1
kind: Service
metadata:
  name: {{ include "logkv.name" . }}
  labels: {{- include "logkv.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "logkv.selector" . | nindent 4 }}
  ports:
    - {name: redis, port: 6379, targetPort: redis}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "logkv.name" . }}-pods
  labels: {{- include "logkv.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Peers must reach a node before it can become ready.
  publishNotReadyAddresses: true
  selector: {{- include "logkv.selector" . | nindent 4 }}
  ports:
    - {name: redis, port: 6379, targetPort: redis}
    - {name: http, port: 9121, targetPort: http}
    {{- if .Values.cluster.enabled }}
    - {name: raft, port: 16379, targetPort: raft}
    {{- end }}
