apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "mqbridge.name" . }}
  labels: {{- include "mqbridge.labels" . | nindent 4 }}
{{- if include "mqbridge.hasExclusiveRoute" . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "mqbridge.name" . }}
  labels: {{- include "mqbridge.labels" . | nindent 4 }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "mqbridge.name" . }}
  labels: {{- include "mqbridge.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ include "mqbridge.name" . }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "mqbridge.name" . }}, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
