{{- define "cairn.name" -}}
{{ .Release.Name | trunc 45 | trimSuffix "-" }}
{{- end }}

{{- /* The DNS domain of the pods; on its own it resolves to all of them. */ -}}
{{- define "cairn.domain" -}}
{{ include "cairn.name" . }}-peers.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "cairn.selector" -}}
app.kubernetes.io/name: cairn
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- /* Another name, or the services and the disruption budget would take this pod for a peer. */ -}}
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

{{- define "cairn.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- /* Empty without TLS. */ -}}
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

{{- /* What the specs of all pods have in common. */ -}}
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
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- /* With --reuse-values, values that an older chart did not have are missing. */ -}}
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
