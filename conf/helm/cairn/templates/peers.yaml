{{- $name := include "cairn.name" . }}
{{- $secret := include "cairn.secret" . }}
{{- $spares := int (and .Values.replicas (.Values.spares).count) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "cairn.labels" . | nindent 4 }}
spec:
  replicas: {{ include "cairn.pods" . }}
  serviceName: {{ $name }}-peers
  # The initial members wait for each other.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "cairn.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "cairn.labels" . | nindent 8 }}
    spec:
      # A peer hands over leadership, finishes open requests and takes a snapshot.
      terminationGracePeriodSeconds: 60
      {{- include "cairn.pod" . | nindent 6 }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ eq (toString .Values.zoneSpread) "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector:
            matchLabels: {{- include "cairn.selector" . | nindent 14 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "cairn.selector" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "cairn.selector" . | nindent 20 }}
          {{- end }}
      containers:
        - name: cairn
          image: {{ include "cairn.image" . }}
          # At most three pods are initial members, so scaling beyond three does not restart the existing pods.
          command: [/usr/bin/cairn-pod, {{ if (.Values.bootstrap).method }}--bootstrapped, {{ end }}{{ if $spares }}--spares, "{{ .Values.replicas }}", {{ .Values.spares.after | default "10m" | quote }}, {{ end }}{{ min 3 (int .Values.replicas) | quote }}, {{ include "cairn.domain" . }}]
          securityContext: {{- include "cairn.confined" . | nindent 12 }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: http, containerPort: 2381}
          env:
            # Kubernetes 1.35 and later copy this label from the node. Without it, the zone is empty.
            - name: CAIRN_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            {{- if $secret }}
            - {name: CAIRN_CERT_FILE, value: /tls/tls.crt}
            - {name: CAIRN_KEY_FILE, value: /tls/tls.key}
            {{- if .Values.tls.requireClientCertificate }}
            - {name: CAIRN_TRUSTED_CA_FILE, value: /tls/ca.crt}
            {{- end }}
            - {name: CAIRN_PEER_CERT_FILE, value: /tls/tls.crt}
            - {name: CAIRN_PEER_KEY_FILE, value: /tls/tls.key}
            - {name: CAIRN_PEER_TRUSTED_CA_FILE, value: /tls/ca.crt}
            # The peer port must reject the certificates of other servers that the same CA issued.
            - {name: CAIRN_PEER_CERT_ALLOWED_HOSTNAME, value: {{ include "cairn.domain" . }}}
            {{- include "cairn.client" . | nindent 12 }}
            {{- end }}
            {{- with (.Values.stateMachine).configMap }}
            - {name: CAIRN_STATE_MACHINE, value: /machine/machine.jar}
            {{- end }}
            {{- if eq (toString (.Values.bootstrap).method) "import" }}
            # Like etcd, an imported cluster keeps all history. CAIRN_AUTO_COMPACTION_RETENTION in env takes precedence.
            - {name: ETCD_AUTO_COMPACTION_RETENTION, value: "0"}
            {{- end }}
            {{- if $spares }}
            # One more learner is needed while a peer joins.
            - {name: CAIRN_MAX_LEARNERS, value: "{{ add1 $spares }}"}
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          # Rebuilding a corrupt store can take a long time, and must not be interrupted.
          startupProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /livez, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 5
            timeoutSeconds: 3
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: {{ include "cairn.claimPrefix" . }}, mountPath: /var/lib/cairn}
            {{- if $secret }}
            - {name: tls, mountPath: /tls, readOnly: true}
            {{- end }}
            {{- with (.Values.stateMachine).configMap }}
            - {name: machine, mountPath: /machine, readOnly: true}
            {{- end }}
      {{- if or $secret (.Values.stateMachine).configMap }}
      volumes:
        {{- with (.Values.stateMachine).configMap }}
        - {name: machine, configMap: {name: {{ . | quote }}}}
        {{- end }}
        {{- if $secret }}
        - name: tls
          secret:
            secretName: {{ $secret }}
            defaultMode: 0440
        {{- end }}
      {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: {{ include "cairn.claimPrefix" . }}
      spec: {{- include "cairn.claim" .Values.storage | nindent 8 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "cairn.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "cairn.selector" . | nindent 6 }}
