{{- $secret := include "cairn.secret" . }}
# 'helm test' runs this pod to check that every member responds to a linearizable read.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "cairn.name" . }}-test
  labels:
    app.kubernetes.io/name: cairn-test
    app.kubernetes.io/instance: {{ .Release.Name }}
    helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  {{- include "cairn.pod" . | nindent 2 }}
  containers:
    - name: health
      image: {{ include "cairn.image" . }}
      # On a busy node, the first connection of a new JVM can take longer than the default timeouts.
      command: [/usr/bin/cairn, endpoint, health, --cluster, --dial-timeout=30s, --command-timeout=30s]
      resources:
        requests: {cpu: 100m, memory: 128Mi}
        limits: {memory: 512Mi}
      securityContext: {{- include "cairn.confined" . | nindent 8 }}
      env:
        - name: CAIRN_ENDPOINTS
          value: {{ include "cairn.endpoint" . }}
        {{- if $secret }}
        {{- include "cairn.client" . | nindent 8 }}
        {{- end }}
        {{- with .Values.env }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- if $secret }}
      volumeMounts:
        - {name: tls, mountPath: /tls, readOnly: true}
      {{- end }}
  {{- if $secret }}
  volumes:
    - name: tls
      secret:
        secretName: {{ $secret }}
        defaultMode: 0440
  {{- end }}
