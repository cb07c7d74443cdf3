{{- $name := include "cairn.name" . }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- /* Scaling to zero stops the cluster on purpose, and removes no member. */}}
{{- if .Values.replicas }}
{{- range $event := list "upgrade" "rollback" }}
---
# This hook rejects a change that could cost the cluster its quorum. Helm's --no-hooks skips it once.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-{{ $event }}-check
  annotations:
    helm.sh/hook: pre-{{ $event }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 240
  template:
    spec:
      restartPolicy: Never
      {{- include "cairn.pod" $ | nindent 6 }}
      containers:
        - name: check
          image: {{ include "cairn.image" $ }}
          # The script is part of the chart, so that it runs with any version of the image.
          command:
            - /bin/bash
            - -c
            - {{ $.Files.Get "files/check-members.sh" | quote }}
            - check-members.sh
          args: [{{ $event }}, {{ $name | quote }}, {{ include "cairn.domain" $ }}, "{{ include "cairn.pods" $ }}", "{{ ($running.status).readyReplicas | default 0 }}"]
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {memory: 64Mi}
          securityContext: {{- include "cairn.confined" $ | nindent 12 }}
{{- end }}
{{- end }}
