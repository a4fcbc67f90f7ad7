{{- define "mqbridge.name" -}}
{{ contains .Chart.Name .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name .Chart.Name) | trunc 52 | trimSuffix "-" }}
{{- end }}

{{- define "mqbridge.labels" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Not empty if a route is exclusive. */}}
{{- define "mqbridge.hasExclusiveRoute" -}}
{{ range .Values.routes }}{{ if .exclusive }}yes{{ end }}{{ end }}
{{- end }}

{{/* The settings that a reload cannot change. */}}
{{- define "mqbridge.fixedSettings" -}}
{{ pick .Values.settings "admin" "log" "log_level" "logger" "state_dir" | toYaml }}
{{- end }}

{{- define "mqbridge.routeFile" -}}
{{- $routes := deepCopy (.Values.routes | default nil | required "set `routes` to at least one route") }}
{{- $isEdition2 := eq (toString .Values.settings.edition) "2" }}
{{- range $name, $route := $routes }}
  {{- $kafka := dig "input" "kafka" dict $route }}
  {{- $options := $kafka.consumer_options | default dict }}
  {{- $hasDefaultGroup := and $isEdition2 $kafka (not (pick $kafka "group" "group_id" "resume")) }}
  {{- $hasGroup := or $kafka.group $kafka.group_id (eq (toString $kafka.resume) "true") $hasDefaultGroup }}
  {{- if and $.Values.stableKafkaInstanceIds $hasGroup (not $route.exclusive) (not (contains "group.instance.id" (toJson $options))) }}
    {{- $id := printf "${POD_NAME}.%s" (regexReplaceAll "[^A-Za-z0-9._-]" $name "_") }}
    {{- if kindIs "map" $options }}
      {{- $_ := set $kafka "consumer_options" (set $options "group.instance.id" $id) }}
    {{- else }}
      {{- $_ := set $kafka "consumer_options" (append $options (list "group.instance.id" $id)) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $file := dict "routes" $routes "admin" (dict "metrics_addr" (printf "0.0.0.0:%v" .Values.admin.port)) }}
{{- if .Values.admin.tokenSecret }}
  {{- $_ := set $file.admin "token" "${ADMIN_TOKEN}" }}
{{- end }}
{{- if and (include "mqbridge.hasExclusiveRoute" .) (not .Values.settings.coordinator) }}
  {{- $_ := set $file "coordinator" (dict "lease_seconds" .Values.leaseSeconds "kubernetes" (dict "prefix" (printf "%s-" (include "mqbridge.name" .)))) }}
{{- end }}
{{- mergeOverwrite $file (deepCopy .Values.settings) | toYaml }}
{{- end }}
