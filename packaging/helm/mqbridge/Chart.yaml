apiVersion: v2
name: mqbridge
description: A message bridge, as a StatefulSet with its state on PostgreSQL or on a volume for each replica
type: application
version: 0.6.0
appVersion: 0.6.0
