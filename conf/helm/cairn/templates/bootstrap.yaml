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

{{- /* Reject existing claims, because a peer on one would serve the old data alongside the new cluster. If Helm is
       not connected to Kubernetes, lookup returns nothing. */}}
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
# These hooks load the data into the first peer's claim. They run only on install, not on an upgrade or a rollback. The
# other peers then join the first, so writes have only one replica until the second peer has caught up.
# One job per peer would bind all claims to one node, because the jobs run sequentially and may all need the source
# volume. An init container would repeat the restore whenever a claim is lost.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $peerClaims }}-0
  labels: {{- include "cairn.selector" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-weight: "-1"
    # Delete the claim only if its creation failed. By default, Helm deletes any existing object with a hook's name.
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
    # Delete the job when it succeeds, because the claims cannot be deleted while its pod exists.
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
    argocd.argoproj.io/hook: Skip
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      {{- include "cairn.backupAccount" . | nindent 6 }}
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
            {{- if and (eq .Values.bootstrap.method "restore") .Values.bootstrap.runCode }}
            - --run-code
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
        # The volume is writable so that fsGroup applies. A snapshot that etcdctl saves is readable only by its owner.
        - {name: from-{{ $i }}, persistentVolumeClaim: {claimName: {{ $claim | quote }}}}
        {{- end }}
{{- else if (.Values.bootstrap).from }}
{{- fail "bootstrap.from needs bootstrap.method: restore, import or recover" }}
{{- end }}
