# Build the image with ./dev release or packaging/Containerfile, and push it to your registry.
image:
  repository: mqbridge
  tag: ""  # the chart's appVersion
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Above 1, the chart sets `replicas`. State that the pods cannot share is then an error.
replicaCount: 1

# The `routes` key of a route file. A change is reloaded without restarting the pods.
routes: {}
# Other top-level keys of a route file, such as `endpoints` and `log`.
settings: {}

# Sets group.instance.id on the Kafka input of each route that has a group and is not exclusive.
stableKafkaInstanceIds: true
# For routes with `exclusive: true`.
leaseSeconds: 15

admin:
  port: 9090
  # The name of a Secret whose key `token` enables dead letters and actions on the live page.
  tokenSecret: ""
  # Adds the prometheus.io/* annotations to the pods.
  scrapeAnnotations: true

# More ports of the pods and the Service, for inputs that listen: [{name: webhooks, port: 8080}]
ports: []
# The default follows the routes that listen, or all routes if none does, and requires access to the Leases of exclusive routes.
# /readyz follows all routes, and /readyz?route=NAME one.
readinessPath: /readyz?strict=true

state:
  # The name of a Secret whose key `url` is the PostgreSQL URL of a state server. Its deployment name is NAMESPACE.RELEASE, unless
  # settings.state.deployment gives another.
  urlSecret: ""
  # false gives the pods no permanent disk. It needs a state server, and Kubernetes cannot change it in an existing StatefulSet.
  # A pod then refuses queues, buffers and checkpoints in files, unless they are on a permanent volume in `volumeMounts`.
  persistent: true
  size: 5Gi
  storageClassName: ""  # the cluster's default

# Must exceed the longest shutdown_timeout.
terminationGracePeriodSeconds: 30

env: []
envFrom: []
volumes: []
volumeMounts: []
# The routes share 80% of limits.memory. Without a limit, a blocked route can take over 100Mi.
# For a hundred routes, start with: {requests: {cpu: 100m, memory: 640Mi}, limits: {memory: 640Mi}}
resources:
  requests: {cpu: 100m, memory: 128Mi}
nodeSelector: {}
tolerations: []
affinity: {}
