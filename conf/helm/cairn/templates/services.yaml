{{- $name := include "cairn.name" . }}
# The client service, which routes to any ready peer.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "cairn.labels" . | nindent 4 }}
spec:
  selector: {{- include "cairn.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
---
# The peer service, through which peers find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-peers
  labels: {{- include "cairn.labels" . | nindent 4 }}
    cairn.io/service: peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "cairn.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
    - {name: peer, port: 2380, targetPort: peer}
    - {name: http, port: 2381, targetPort: http}
