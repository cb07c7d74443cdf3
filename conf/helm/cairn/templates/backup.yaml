{{- if .Values.backup.enabled }}
{{- $name := include "cairn.name" . }}
{{- $secret := include "cairn.secret" . }}
{{- $backup := .Values.backup }}
# This is a StatefulSet because two schedules must never write to the same target, and because the volume must outlive
# the release.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-backup
  labels: {{- include "cairn.backupSelector" . | nindent 4 }}
spec:
  replicas: 1
  serviceName: {{ $name }}-backup
  # With the default policy, a pod that fails because of a wrong value is not replaced when the value is corrected.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "cairn.backupSelector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "cairn.backupSelector" . | nindent 8 }}
    spec:
      {{- include "cairn.backupAccount" . | nindent 6 }}
      {{- include "cairn.pod" . | nindent 6 }}
      containers:
        - name: backup
          image: {{ include "cairn.image" . }}
          command: [/usr/bin/cairn, backup, schedule]
          args:
            - {{ $backup.target | quote }}
            - --every={{ $backup.every }}
            - --keep-hourly={{ $backup.keep.hourly }}
            - --keep-daily={{ $backup.keep.daily }}
            - --keep-weekly={{ $backup.keep.weekly }}
            {{- if $backup.continuous }}
            - --continuous
            {{- end }}
            - --staging=/var/lib/cairn/staging
          securityContext: {{- include "cairn.confined" . | nindent 12 }}
          env:
            - name: CAIRN_ENDPOINTS
              {{- if $backup.continuous }}
              # List every pod, because a connection through the service would stay on a partitioned peer.
              value: {{ range $i := until (int .Values.replicas) }}{{ if $i }},{{ end }}{{ include "cairn.scheme" $ }}://{{ $name }}-{{ $i }}.{{ include "cairn.domain" $ }}:2379{{ end }}
              {{- else }}
              value: {{ include "cairn.endpoint" . }}
              {{- end }}
            {{- if $secret }}
            {{- include "cairn.client" . | nindent 12 }}
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with $backup.secret }}
          envFrom:
            - secretRef: {name: {{ . | quote }}}
          {{- end }}
          resources: {{- toYaml $backup.resources | nindent 12 }}
          volumeMounts:
            - {name: backups, mountPath: /var/lib/cairn}
            {{- if $secret }}
            - {name: tls, mountPath: /tls, readOnly: true}
            {{- end }}
            {{- if $backup.secret }}
            - {name: s3, mountPath: /s3, readOnly: true}
            {{- end }}
      {{- if or $secret $backup.secret }}
      volumes:
        {{- with $secret }}
        - {name: tls, secret: {secretName: {{ . | quote }}, defaultMode: 0440}}
        {{- end }}
        {{- with $backup.secret }}
        - {name: s3, secret: {secretName: {{ . | quote }}, defaultMode: 0440}}
        {{- end }}
      {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: backups
      spec: {{- include "cairn.claim" $backup.storage | nindent 8 }}
{{- end }}
