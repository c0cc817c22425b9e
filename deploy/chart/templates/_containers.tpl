{{/* What all containers share. Takes the root context and the name of a script. */}}
{{- define "logkv.container" -}}
{{- $script := last . }}
{{- with first . -}}
name: {{ $script }}
image: "{{ required "set image.repository to where you have pushed the image" .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
command:
  - sh
  - -c
  - |
    {{- .Files.Get (printf "scripts/%s.sh" $script) | trim | nindent 4 }}
  - {{ $script }}
resources: {{- toYaml .Values.resources | nindent 2 }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}
{{- end }}

{{/* The variables and mounts of the containers that run logkv. */}}
{{- define "logkv.environment" -}}
{{- $role := include "logkv.role" . -}}
env:
  - {name: ROLE, value: {{ $role }}}
  - name: POD
    valueFrom:
      fieldRef: {fieldPath: metadata.name}
  {{- /* Not a file: that would change under a running server, and then fail its probes. */}}
  - name: LOGKV_PASSWORD
    valueFrom:
      secretKeyRef: {name: {{ include "logkv.passwordSecret" . | quote }}, key: password}
  {{- if .Values.tls.secret }}
  - {name: LOGKV_TLS_CERT, value: /etc/logkv/tls/tls.crt}
  - {name: LOGKV_TLS_KEY, value: /etc/logkv/tls/tls.key}
  {{- end }}
  {{- if .Values.tls.verifyClients }}
  - {name: LOGKV_TLS_CA, value: /etc/logkv/tls/ca.crt}
  {{- end }}
  {{- if .Values.backup.caSecret }}
  - {name: AWS_CA_BUNDLE, value: /etc/logkv/backup-ca/ca.crt}
  {{- end }}
  {{- with .Values.env }}{{ toYaml . | nindent 2 }}{{ end }}
{{- with .Values.backup.environmentSecret }}
envFrom:
  - secretRef: {name: {{ quote . }}}
{{- end }}
volumeMounts:
  - {name: data, mountPath: /data}
  - {name: tmp, mountPath: /tmp}
  {{- range $volume, $_ := include "logkv.secretVolumes" . | fromYaml }}
  - {name: {{ $volume }}, mountPath: /etc/logkv/{{ $volume }}, readOnly: true}
  {{- end }}
  {{- with .Values.volumeMounts }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{/* The mounted Secrets, by the names of their volumes. */}}
{{- define "logkv.secretVolumes" }}
{{ with .Values.tls.secret }}tls: {{ quote . }}{{ end }}
{{ with .Values.backup.keySecret }}backup: {{ quote . }}{{ end }}
{{ with .Values.backup.caSecret }}backup-ca: {{ quote . }}{{ end }}
{{ if .Values.cluster.enabled }}cluster-tls: {{ include "logkv.clusterTlsSecret" . | quote }}{{ end }}
{{- end }}

{{- define "logkv.serveArguments" -}}
- --http-host=$(POD).{{ include "logkv.podDomain" . }}
{{- if .Values.cluster.enabled }}
- --advertise=$(POD).{{ include "logkv.podDomain" . }}
- --cluster-tls-cert=/etc/logkv/cluster-tls/tls.crt
- --cluster-tls-key=/etc/logkv/cluster-tls/tls.key
- --cluster-tls-ca=/etc/logkv/cluster-tls/ca.crt
{{- end }}
{{- if eq (include "logkv.role" .) "peer" }}
- --cluster-peers={{ include "logkv.peers" . }}
- --shards={{ .Values.cluster.shards }}
{{- end }}
{{- if .Values.backup.repository }}
- {{ printf "--backup=%s" .Values.backup.repository | quote }}
{{- if .Values.backup.keySecret }}
- --backup-key-file=/etc/logkv/backup/backup.key
{{- end }}
{{- if not .Values.cluster.enabled }}
- --restore-if-empty
{{- end }}
{{- end }}
{{- range .Values.args }}
- {{ quote . }}
{{- end }}
{{- end }}
