# Names each pod, also one that is not ready, for scrapes and the live page.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "mqbridge.name" . }}
  labels: {{- include "mqbridge.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "mqbridge.labels" . | nindent 4 }}
  ports:
    - {name: admin, port: {{ .Values.admin.port }}}
{{- if .Values.ports }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "mqbridge.name" . }}-inputs
  labels: {{- include "mqbridge.labels" . | nindent 4 }}
spec:
  selector: {{- include "mqbridge.labels" . | nindent 4 }}
  ports: {{- toYaml .Values.ports | nindent 4 }}
{{- end }}
