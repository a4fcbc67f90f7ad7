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

{{/* Not empty if the pods have no volume. The value is absent after an upgrade with --reuse-values. */}}
{{- define "mqbridge.isDiskless" -}}
{{ if eq (toString .Values.state.persistent) "false" }}yes{{ end }}
{{- end }}

{{/* The settings that a reload cannot change. */}}
{{- define "mqbridge.fixedSettings" -}}
{{ pick .Values.settings "admin" "log" "state_dir" "state" | toYaml }}
{{- end }}

{{- define "mqbridge.routeFile" -}}
{{- $routes := deepCopy (.Values.routes | default nil | required "set `routes` to at least one route") }}
{{- range $name, $route := $routes }}
  {{- $kafka := dig "input" "kafka" dict $route }}
  {{- $options := $kafka.consumer_options | default dict }}
  {{- $hasDefaultGroup := and $kafka (not (pick $kafka "group" "group_id" "resume")) }}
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
  {{- $_ := set $file.coordinator "balance" true }}
{{- end }}
{{- if or (kindIs "map" .Values.settings.replicas) (and (gt (int .Values.replicaCount) 1) (not .Values.settings.replicas)) }}
  {{- $_ := set $file "replicas" (dict "count" (max 1 .Values.replicaCount) "on_conflict" "fail") }}
{{- end }}
{{- if or .Values.state.urlSecret (dig "state" "url" "" .Values.settings) }}
  {{- $_ := set $file "state" (dict "url" "${STATE_URL}" "deployment" (printf "%s.%s" .Release.Namespace .Release.Name)) }}
{{- end }}
{{- $file = mergeOverwrite $file (deepCopy .Values.settings) }}
{{- if include "mqbridge.isDiskless" . }}
  {{- if not (dig "state" "url" "" $file) }}
    {{- fail "with state.persistent: false, dead letters and checkpoints would be lost with their pod; set state.urlSecret" }}
  {{- end }}
  {{- $paths := list }}
  {{- range $volume := .Values.volumes }}
    {{- range $mount := $.Values.volumeMounts }}
      {{- if and (eq $mount.name $volume.name) (not (pick $volume "emptyDir" "ephemeral" "hostPath")) (omit $volume "name") }}
        {{- $paths = append $paths $mount.mountPath }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- if not (kindIs "map" $file.replicas) }}
    {{- $_ := set $file "replicas" (dict "count" ($file.replicas | default 1)) }}
  {{- end }}
  {{- $_ := set $file.replicas "permanent_paths" ($file.replicas.permanent_paths | default $paths) }}
  {{- $hasBuffer := contains "\"disk_buffer\":" (toJson (list (values $routes) .Values.settings.endpoints)) }}
  {{- if and $hasBuffer (not $file.replicas.permanent_paths) }}
    {{- fail "the messages in a disk_buffer would be lost with their pod; set state.persistent: true" }}
  {{- end }}
{{- end }}
{{- $file | toYaml }}
{{- end }}
