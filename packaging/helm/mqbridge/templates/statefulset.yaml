apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "mqbridge.name" . }}
  labels: {{- include "mqbridge.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ include "mqbridge.name" . }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "mqbridge.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "mqbridge.labels" . | nindent 8 }}
      annotations:
        checksum/settings: {{ include "mqbridge.fixedSettings" . | sha256sum | quote }}
        {{- if .Values.admin.scrapeAnnotations }}
        prometheus.io/scrape: "true"
        prometheus.io/port: {{ .Values.admin.port | quote }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "mqbridge.name" . }}
      automountServiceAccountToken: {{ include "mqbridge.hasExclusiveRoute" . | empty | not }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      affinity: {{ toJson .Values.affinity }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        # The default would make the state directory group-writable at each start, and the host refuses such a directory.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: mqbridge
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [run, /etc/mqbridge/routes.yaml, --watch]
          env:
            - {name: MQB_STATE_DIR, value: /var/lib/mqbridge/state}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            {{- with .Values.admin.tokenSecret }}
            - {name: ADMIN_TOKEN, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: token}}}
            {{- end }}
            {{- with .Values.state.urlSecret }}
            - {name: STATE_URL, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: url}}}
            {{- end }}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          envFrom: {{ toJson .Values.envFrom }}
          ports:
            - {name: admin, containerPort: {{ .Values.admin.port }}}
            {{- range .Values.ports }}
            - {name: {{ .name }}, containerPort: {{ .port }}}
            {{- end }}
          {{- $scheme := dig "admin" "cert_file" "" .Values.settings | empty | ternary "HTTP" "HTTPS" }}
          livenessProbe:
            httpGet: {path: /healthz, port: admin, scheme: {{ $scheme }}}
            timeoutSeconds: 6
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: {{ quote .Values.readinessPath }}, port: admin, scheme: {{ $scheme }}}
            timeoutSeconds: 6
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: routes, mountPath: /etc/mqbridge, readOnly: true}
            - {name: state, mountPath: /var/lib/mqbridge}
            - {name: tmp, mountPath: /tmp}
            {{- range .Values.volumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - {name: routes, configMap: {name: {{ include "mqbridge.name" . }}}}
        - {name: tmp, emptyDir: {}}
        {{- range .Values.volumes }}
        - {{ toJson . }}
        {{- end }}
  {{- if include "mqbridge.isDiskless" . }}
        - {name: state, emptyDir: {}}
  {{- else }}
  volumeClaimTemplates:
    - metadata: {name: state}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.state.storageClassName }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote .Values.state.size }}}
  {{- end }}
