{{- $secret := include "cairn.secret" . }}
# helm test: whether every member responds to a linearizable read.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "cairn.name" . }}-test
  labels:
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
      command: [/usr/bin/cairn, endpoint, health, --cluster]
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
