{{- if include "cairn.isolated" . }}
{{- $name := include "cairn.name" . }}
{{- $clients := (.Values.networkPolicy).clients }}
{{- if and (not $clients) (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) (not (lookup "networking.k8s.io/v1" "NetworkPolicy" .Release.Namespace $name)) }}
  {{- fail "this upgrade adds a NetworkPolicy that would cut off all clients: list them in networkPolicy.clients, or set networkPolicy.enabled=false" }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "cairn.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "cairn.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # The peer port has no login.
    - ports: [{port: 2380}]
      from:
        - podSelector:
            matchLabels: {{- include "cairn.selector" . | nindent 14 }}
    - ports: [{port: 2379}]
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: {{ .Release.Name }}
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [cairn, cairn-backup, cairn-test]}
        {{- with $clients }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    # Metrics and health checks give no access to keys.
    - ports: [{port: 2381}]
{{- end }}
