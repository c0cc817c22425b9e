{{- include "logkv.checkValues" . }}
{{- if .Values.checkUpgrades }}{{ include "logkv.checkUpgrade" . }}{{ end }}
{{- $name := include "logkv.name" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "logkv.labels" . | nindent 4 }}
    app.kubernetes.io/component: {{ include "logkv.role" . }}
spec:
  replicas: {{ include "logkv.replicas" . }}
  serviceName: {{ $name }}-pods
  # No node is ready without a majority, so pods cannot start one after another.
  podManagementPolicy: Parallel
  minReadySeconds: {{ .Values.cluster.enabled | ternary .Values.minReadySeconds 0 }}
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels: {{- include "logkv.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "logkv.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        kubectl.kubernetes.io/default-container: serve
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: false
      # A Service named logkv would set LOGKV_PORT.
      enableServiceLinks: false
      # A node takes up to 30 seconds to hand over its shards and stop.
      terminationGracePeriodSeconds: 60
      securityContext: {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- range $field, $value := pick .Values "priorityClassName" "nodeSelector" "tolerations" }}
      {{- if $value }}
      {{ $field }}: {{ toJson $value }}
      {{- end }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      affinity:
        {{- with .Values.image.architecture }}
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions: [{key: kubernetes.io/arch, operator: In, values: [{{ quote . }}]}]
        {{- end }}
        podAntiAffinity:
          {{- $pods := dict "matchLabels" (include "logkv.selector" . | fromYaml) }}
          {{- $machine := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $pods }}
          {{- if .Values.cluster.separateMachines }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - {{ toJson $machine }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - {weight: 100, podAffinityTerm: {{ toJson $machine }}}
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.cluster.zones | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector: {{ toJson $pods }}
      {{- if or .Values.cluster.zones .Values.restore.from }}
      initContainers:
        {{- if .Values.cluster.zones }}
        - {{ include "logkv.container" (list . "zone") | indent 10 | trim }}
          env:
            - name: MACHINE
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: api, mountPath: /etc/logkv/api, readOnly: true}
        {{- end }}
        {{- if .Values.restore.from }}
        - {{ include "logkv.container" (list . "restore") | indent 10 | trim }}
          args:
            - {{ quote .Values.restore.from }}
            {{- with .Values.restore.until }}
            - {{ printf "--until=%s" . | quote }}
            {{- end }}
            {{- if .Values.backup.keySecret }}
            - --backup-key-file=/etc/logkv/backup/backup.key
            {{- end }}
          {{- include "logkv.environment" . | nindent 10 }}
        {{- end }}
      {{- end }}
      containers:
        - {{ include "logkv.container" (list . "serve") | indent 10 | trim }}
          args: {{- include "logkv.serveArguments" . | nindent 12 }}
          {{- include "logkv.environment" . | nindent 10 }}
          ports:
            - {name: redis, containerPort: 6379}
            - {name: http, containerPort: 9121}
            {{- if .Values.cluster.enabled }}
            - {name: raft, containerPort: 16379}
            {{- end }}
          # The ports are closed during a restore and while a node waits for its peers, so allow a day.
          startupProbe:
            exec: {command: [logkv-health]}
            periodSeconds: 3
            timeoutSeconds: 6
            failureThreshold: 28800
          # This does not depend on other nodes, so a lost majority restarts none.
          livenessProbe:
            exec: {command: [logkv-health]}
            periodSeconds: 10
            timeoutSeconds: 6
            failureThreshold: 12
          # A node is ready once its replicas vote and have caught up, which paces updates and evictions.
          readinessProbe:
            exec: {command: [logkv-health, ready]}
            periodSeconds: 3
            timeoutSeconds: 6
            successThreshold: 2
            failureThreshold: 3
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- range $volume, $secret := include "logkv.secretVolumes" . | fromYaml }}
        - name: {{ $volume }}
          secret: {secretName: {{ quote $secret }}, defaultMode: 0440}
        {{- end }}
        {{- if .Values.cluster.zones }}
        - name: api
          projected:
            sources:
              - serviceAccountToken: {path: token, expirationSeconds: 600}
              - configMap: {name: kube-root-ca.crt}
        {{- end }}
        {{- with .Values.volumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
