apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "mqbridge.name" . }}
  labels: {{- include "mqbridge.labels" . | nindent 4 }}
data:
  routes.yaml: {{ printf "%s\n" (include "mqbridge.routeFile" .) | toJson }}
