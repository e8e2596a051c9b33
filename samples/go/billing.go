package orders

import (
	"context"
	"time"

	"github.com/Shopify/sarama"
)

// billing writes an invoice for each order, unless it is cancelled.
type billing struct{ producer sarama.SyncProducer }

func (billing) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (billing) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (b billing) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for order := range claim.Messages() {
		if string(order.Value) == "cancelled" {
			session.MarkMessage(order, "")
			continue
		}
		invoice := &sarama.ProducerMessage{Topic: "invoices", Value: sarama.ByteEncoder(order.Value)}
		if _, _, err := b.producer.SendMessage(invoice); err != nil {
			return err // The next session reads this order again.
		}
		// sarama commits marked orders in the background, so the invoice must be stored first.
		session.MarkMessage(order, "")
	}
	return nil
}

// runBilling runs the service until the context ends.
func runBilling(ctx context.Context, addresses []string) error {
	config := sarama.NewConfig()
	config.Version = sarama.V2_1_0_0
	config.Producer.Return.Successes = true
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.MaxWaitTime = 100 * time.Millisecond
	producer, err := sarama.NewSyncProducer(addresses, config)
	if err != nil {
		return err
	}
	defer producer.Close()
	group, err := sarama.NewConsumerGroup(addresses, "billing", config)
	if err != nil {
		return err
	}
	defer group.Close()
	for ctx.Err() == nil {
		if err := group.Consume(ctx, []string{"orders"}, billing{producer}); err != nil {
			return err
		}
	}
	return nil
}
