// Creates a Pulsar subscription at the oldest message. Bento would create it at the newest, and skip what the topic already holds.

package main

import (
	"fmt"
	"time"

	"github.com/apache/pulsar-client-go/pulsar"
	"github.com/apache/pulsar-client-go/pulsar/log"
)

var subscriptionTypes = map[string]pulsar.SubscriptionType{
	"": pulsar.Shared, "shared": pulsar.Shared, "key_shared": pulsar.KeyShared, "failover": pulsar.Failover, "exclusive": pulsar.Exclusive,
}

// createSubscription does not move one that exists.
func createSubscription(options object) error {
	text := func(path ...string) string {
		value, _ := at(options, path...).(string)
		return value
	}
	subscription := pulsar.ConsumerOptions{
		TopicsPattern:               text("topics_pattern"),
		SubscriptionName:            text("subscription_name"),
		Type:                        subscriptionTypes[text("subscription_type")],
		KeySharedPolicy:             &pulsar.KeySharedPolicy{AllowOutOfOrderDelivery: true}, // must equal Bento's
		SubscriptionInitialPosition: pulsar.SubscriptionPositionEarliest,
		ReceiverQueueSize:           1,
	}
	topics, _ := options["topics"].([]any)
	for _, topic := range topics {
		subscription.Topics = append(subscription.Topics, fmt.Sprint(topic))
	}
	if (len(topics) == 0) == (subscription.TopicsPattern == "") || subscription.SubscriptionName == "" {
		return nil // Bento refuses these options
	}
	connection := pulsar.ClientOptions{
		URL:                   text("url"),
		TLSTrustCertsFilePath: text("tls", "root_cas_file"),
		OperationTimeout:      15 * time.Second,
		Logger:                log.DefaultNopLogger(),
	}
	if at(options, "auth", "token", "enabled") == true {
		connection.Authentication = pulsar.NewAuthenticationToken(text("auth", "token", "token"))
	}
	client, err := pulsar.NewClient(connection)
	if err != nil {
		return permanent(err)
	}
	defer client.Close()
	consumer, err := client.Subscribe(subscription)
	if err != nil {
		return fmt.Errorf("cannot subscribe to Pulsar: %w", err)
	}
	consumer.Close()
	return nil
}
