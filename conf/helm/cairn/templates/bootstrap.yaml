{{- if (.Values.bootstrap).method }}
{{- $name := include "cairn.name" . }}
{{- $domain := include "cairn.domain" . }}
{{- $peerClaims := printf "%s-%s" (include "cairn.claimPrefix" .) $name }}
{{- $commands := dict "restore" "backup, restore" "import" "import, etcd" "recover" "recover, commit" }}
{{- $sources := required "bootstrap.method needs bootstrap.from" .Values.bootstrap.from | toString | splitList " " | compact }}
{{- $sourceClaims := list }}
{{- range $sources }}
  {{- if not (hasPrefix "s3://" .) }}
    {{- $sourceClaims = splitList "/" . | first | append $sourceClaims | uniq }}
  {{- end }}
{{- end }}

{{- /* A peer on an older claim would serve the old data beside the new cluster. Without a cluster to query, lookup finds nothing. */}}
{{- if .Release.IsInstall }}
  {{- with lookup "v1" "PersistentVolumeClaim" .Release.Namespace "" }}
    {{- $missing := $sourceClaims }}
    {{- range .items }}
      {{- $missing = without $missing .metadata.name }}
      {{- if regexMatch (printf "^%s-[0-9]+$" (regexQuoteMeta $peerClaims)) .metadata.name }}
        {{- fail (printf "the claim %s exists, and bootstrap needs new claims: keep it, and set another storage.claimPrefix" .metadata.name) }}
      {{- end }}
    {{- end }}
    {{- if $missing }}
      {{- fail (printf "bootstrap.from is neither s3://BUCKET/PREFIX nor CLAIM/PATH: there is no claim %q" (first $missing)) }}
    {{- end }}
  {{- end }}
{{- end }}
# Fills the claim of the first peer, once: upgrades and rollbacks do not run these hooks. The other peers join it. A job for each would
# bind all claims to one node, since the jobs run one after the other and may all need the source's volume.
# An init container would restore again whenever a claim is lost. Writes have only one copy until the second peer has caught up.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $peerClaims }}-0
  labels: {{- include "cairn.selector" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-weight: "-1"
    # Only if it could not be created. By default Helm deletes whatever has a hook's name.
    helm.sh/hook-delete-policy: hook-failed
    # Argo CD would run the hooks at every sync.
    argocd.argoproj.io/hook: Skip
spec: {{- include "cairn.claim" .Values.storage | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-bootstrap
  annotations:
    helm.sh/hook: pre-install
    # As long as its pod exists, the claims cannot be deleted.
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
    argocd.argoproj.io/hook: Skip
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      {{- include "cairn.pod" . | nindent 6 }}
      containers:
        - name: bootstrap
          image: {{ include "cairn.image" . }}
          command: [/usr/bin/cairn, {{ get $commands .Values.bootstrap.method }}]
          args:
            {{- range $sources }}
            - {{ hasPrefix "s3://" . | ternary . (printf "/from/%s" .) | quote }}
            {{- end }}
            - --name={{ $name }}-0
            - --data-dir=/var/lib/cairn/{{ $name }}-0
            - --initial-cluster={{ $name }}-0={{ include "cairn.scheme" . }}://{{ $name }}-0.{{ $domain }}:2380
            - --initial-cluster-token={{ $domain }}
            {{- if and (.Values.stateMachine).configMap (ne .Values.bootstrap.method "import") }}
            - --state-machine=/machine/machine.jar
            {{- end }}
            {{- with and (eq .Values.bootstrap.method "restore") .Values.bootstrap.at }}
            - {{ kindIs "string" . | ternary . (int64 .) | printf "--at=%v" | quote }}
            {{- end }}
            {{- if not $sourceClaims }}
            - --staging=/staging
            {{- end }}
          securityContext: {{- include "cairn.confined" . | nindent 12 }}
          {{- with .Values.env }}
          env: {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- $s3 := and (not $sourceClaims) .Values.backup.secret }}
          {{- with $s3 }}
          envFrom:
            - secretRef: {name: {{ . | quote }}}
          {{- end }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/cairn}
            - {name: staging, mountPath: /staging}
            {{- with (.Values.stateMachine).configMap }}
            - {name: machine, mountPath: /machine, readOnly: true}
            {{- end }}
            {{- if $s3 }}
            - {name: s3, mountPath: /s3, readOnly: true}
            {{- end }}
            {{- range $i, $claim := $sourceClaims }}
            - {name: from-{{ $i }}, mountPath: /from/{{ $claim }}, readOnly: true}
            {{- end }}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: {{ $peerClaims }}-0}}
        - {name: staging, emptyDir: {}}
        {{- with (.Values.stateMachine).configMap }}
        - {name: machine, configMap: {name: {{ . | quote }}}}
        {{- end }}
        {{- with $s3 }}
        - {name: s3, secret: {secretName: {{ . | quote }}, defaultMode: 0440}}
        {{- end }}
        {{- range $i, $claim := $sourceClaims }}
        # Not read-only here, so that fsGroup applies: etcdctl saves a snapshot for its own user alone.
        - {name: from-{{ $i }}, persistentVolumeClaim: {claimName: {{ $claim | quote }}}}
        {{- end }}
{{- else if (.Values.bootstrap).from }}
{{- fail "bootstrap.from needs bootstrap.method: restore, import or recover" }}
{{- end }}
