"""A scripted Azure Service Bus namespace on loopback, which follows Microsoft's AMQP 1.0 protocol guide.

It has queues, topics with subscriptions, claims-based security, message locks and duplicate detection, but no sessions or transactions.
Qpid Proton only encodes its values. service_bus_peer_test.py checks it with Microsoft's client."""
