apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaConnect
spec:
  bootstrapServers: k:9093
  authentication: {type: scram-sha-512, username: app}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaConnector
metadata:
  name: &name archive
spec:
  class: FileStreamSink
  config:
    file: *name
    topics.regex: (?:a|b)[\w\-]+\.\d
    value.converter: org.apache.kafka.connect.storage.StringConverter
    errors.tolerance: all
    errors.deadletterqueue.topic.name: dead
