apiVersion: v2
name: cairn
description: A key-value store with the etcd v3 API
type: application
version: 2.1.0
appVersion: 2.1.0
kubeVersion: ">=1.27.0-0"
