{{- define "cairn.name" -}}
{{ .Release.Name | trunc 45 | trimSuffix "-" }}
{{- end }}

{{- /* The DNS domain of the pods. The domain name itself resolves to all pods. */ -}}
{{- define "cairn.domain" -}}
{{ include "cairn.name" . }}-peers.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "cairn.selector" -}}
app.kubernetes.io/name: cairn
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- /* The backup pod has a different name, so that the services and the disruption budget do not select it. */ -}}
{{- define "cairn.backupSelector" -}}
app.kubernetes.io/name: cairn-backup
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "cairn.labels" -}}
{{ include "cairn.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{- /* The number of pods. A release without voters has no spares either. */ -}}
{{- define "cairn.pods" -}}
{{ add .Values.replicas (int (and .Values.replicas (.Values.spares).count)) }}
{{- end }}

{{- /* Empty if the release has no NetworkPolicy. A missing value, as after --reuse-values, leaves it enabled. */ -}}
{{- define "cairn.isolated" -}}
{{ if ne (toString (.Values.networkPolicy).enabled) "false" }}yes{{ end }}
{{- end }}

{{- /* The identity of the pods that access the backup location. */ -}}
{{- define "cairn.backupAccount" -}}
serviceAccountName: {{ .Values.backup.serviceAccountName | default "default" | quote }}
{{- end }}

{{- define "cairn.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- /* The name of the TLS Secret, or empty if TLS is disabled. */ -}}
{{- define "cairn.secret" -}}
{{ .Values.tls.secret | default (ternary (printf "%s-tls" (include "cairn.name" .)) "" (not (empty .Values.tls.issuer))) }}
{{- end }}

{{- define "cairn.scheme" -}}
{{ empty (include "cairn.secret" .) | ternary "http" "https" }}
{{- end }}

{{- define "cairn.endpoint" -}}
{{ include "cairn.scheme" . }}://{{ include "cairn.name" . }}.{{ .Release.Namespace }}.svc:2379
{{- end }}

{{- /* The TLS identity of the cairn command. */ -}}
{{- define "cairn.client" -}}
- {name: CAIRN_CACERT, value: /tls/ca.crt}
- {name: CAIRN_CERT, value: /tls/tls.crt}
- {name: CAIRN_KEY, value: /tls/tls.key}
{{- end }}

{{- define "cairn.confined" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: {drop: [ALL]}
{{- end }}

{{- /* The spec fields that all pods share. */ -}}
{{- define "cairn.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- /* The default is repeated here, because --reuse-values omits values that the older chart did not have. */ -}}
{{- define "cairn.claimPrefix" -}}
{{ .Values.storage.claimPrefix | default "data" }}
{{- end }}

{{- /* The spec of a claim, from a size and a className. */ -}}
{{- define "cairn.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .className }}
storageClassName: {{ . }}
{{- end }}
resources:
  requests:
    storage: {{ .size }}
{{- end }}
