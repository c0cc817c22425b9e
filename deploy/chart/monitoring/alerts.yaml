# Prometheus rules for the jobs that have "logkv" in their name. Each cluster needs a job of its own.
groups:
  - name: logkv
    rules:
      - alert: LogKVDown
        expr: up{job=~".*logkv.*"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus."
          description: Read its log. A new node keeps its ports closed until it has joined.
          runbook: docs/operate/troubleshooting.md#a-server-does-not-start

      # A pod that cannot be scheduled has no address, and so is no target.
      - alert: LogKVMissing
        expr: count by (job) (last_over_time(up{job=~".*logkv.*"}[1d])) unless count by (job) (up{job=~".*logkv.*"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The job {{ $labels.job }} has lost all its servers."
          description: Check whether its pods can be scheduled and get their volumes. This alert ends after a day.
          runbook: docs/operate/kubernetes.md#a-dead-machine

      - alert: LogKVRestarting
        expr: changes(process_start_time_seconds{job=~".*logkv.*"}[30m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps restarting."
          description: Read its log, and check its memory limit.
          runbook: docs/operate/troubleshooting.md#a-server-does-not-start

      - alert: LogKVReadOnly
        expr: logkv_writable{job=~".*logkv.*"} == 0
        labels: {severity: critical}
        annotations:
          summary: "A store of {{ $labels.instance }} is read-only after a failed write."
          description: Check the disk, and restart the server.
          runbook: docs/operate/troubleshooting.md#alerts

      - alert: LogKVCorruption
        expr: logkv_corrupt_files{job=~".*logkv.*"} > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a corrupt file."
          description: Restore or repair the store. A node replaces its replica by itself.
          runbook: docs/operate/corruption.md

      - alert: LogKVDiskFull
        expr: min by (job, instance) (logkv_server_headroom_bytes{job=~".*logkv.*"}) <= 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses writes, because its disk is full."
          description: Add space, or delete data.
          runbook: docs/operate/disk-full.md

      - alert: LogKVDiskLow
        expr: >-
          min by (job, instance) (logkv_server_headroom_bytes{job=~".*logkv.*"})
          < sum by (job, instance) (logkv_disk_bytes{job=~".*logkv.*"}) / 4
          unless on (job, instance) logkv_server_max_disk_bytes{job=~".*logkv.*"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has disk space for less than 25% more data."
          description: Add space, or delete data.
          runbook: docs/operate/disk-full.md

      - alert: LogKVWritesRefused
        expr: rate(logkv_server_errors_total{job=~".*logkv.*",code=~"DISKFULL|OOM"}[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps replying {{ $labels.code }}."
          description: Check its disk, its --max-disk and the size of the requests.
          runbook: docs/operate/troubleshooting.md#errors-that-clients-get

      - alert: LogKVWritesStalled
        expr: sum by (job, instance) (rate(logkv_stalls_seconds_sum{job=~".*logkv.*",cause!="lock"}[5m])) > 0.25
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Writes to {{ $labels.instance }} wait for flushes or compactions."
          description: Write less, or use a faster disk.
          runbook: docs/operate/performance.md#write-stalls

      # The gauge keeps a wait for a minute, so one wait of under four minutes does not fire this.
      - alert: LogKVRequestsDelayed
        expr: max by (job, instance) (logkv_server_delay_seconds{job=~".*logkv.*",cause!="pause"}) >= 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Requests to {{ $labels.instance }} keep waiting for a second or more."
          description: Its status page and the dashboard name the cause.
          runbook: docs/operate/performance.md#find-out-why-it-is-slow

      - alert: LogKVTaskFailing
        expr: rate(logkv_task_failures_total{job=~".*logkv.*"}[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A flush or another background task of {{ $labels.instance }} keeps failing."
          description: Its log gives the reason.
          runbook: docs/operate/troubleshooting.md#alerts

      - alert: LogKVConnectionsRejected
        expr: rate(logkv_server_rejected_connections_total{job=~".*logkv.*"}[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} rejects connections."
          description: Look for a leak in the clients, or raise --max-clients.
          runbook: docs/operate/troubleshooting.md#alerts

      - alert: LogKVBackupFailing
        expr: logkv_server_backup_warnings{job=~".*logkv.*"} > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The backup of {{ $labels.instance }} fails or lags."
          description: INFO persistence gives the reason.
          runbook: docs/operate/back-up.md#if-the-backup-fails

      - alert: LogKVCertificateExpiring
        expr: logkv_server_certificate_expiry_timestamp_seconds{job=~".*logkv.*"} - time() < 7 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.role }} certificate of {{ $labels.instance }} has less than a week left."
          description: Replace its files, which the server reloads.
          runbook: docs/operate/certificates.md

      - alert: LogKVNoLeader
        expr: min by (job) (logkv_cluster_leaderless_shards{job=~".*logkv.*"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A shard of {{ $labels.job }} has no leader."
          description: Start the nodes that 'logkv cluster status' reports as unreachable.
          runbook: docs/operate/lost-majority.md

      - alert: LogKVDegraded
        expr: max by (job, kind) (logkv_cluster_warnings{job=~".*logkv.*"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The cluster {{ $labels.job }} has a warning of the kind {{ $labels.kind }}."
          description: Stop no node, and run 'logkv cluster status'.
          runbook: docs/operate/troubleshooting.md#warnings-of-a-cluster

      - alert: LogKVFrequentElections
        expr: max by (job, shard) (changes(logkv_cluster_term{job=~".*logkv.*"}[10m])) > 3
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Shard {{ $labels.shard }} of {{ $labels.job }} keeps electing leaders."
          description: Check the disks, the network and CPU limits, or raise --election-timeout.
          runbook: docs/operate/troubleshooting.md#alerts
