package orders

import (
	"context"
	"testing"

	"compat.example/compattest"
	"github.com/Shopify/sarama"
)

func publishOrder(addresses []string, order string) error {
	config := sarama.NewConfig()
	config.Version = sarama.V2_1_0_0
	config.Producer.Return.Successes = true
	producer, err := sarama.NewSyncProducer(addresses, config)
	if err != nil {
		return err
	}
	defer producer.Close()
	_, _, err = producer.SendMessage(&sarama.ProducerMessage{Topic: "orders", Value: sarama.StringEncoder(order)})
	return err
}

func TestProducerRetriesAnOrderAfterALeaderChange(t *testing.T) {
	kafka := compattest.Start(t)
	kafka.CreateTopic(compattest.Topic{Name: "orders"})
	fault := kafka.AddFault(compattest.Fault{API: "Produce", Answer: "NOT_LEADER_OR_FOLLOWER", Times: 1})

	if err := publishOrder(kafka.Addresses, `{"id":42,"status":"new"}`); err != nil {
		t.Fatal(err)
	}

	kafka.ExpectHits(fault, 1)
	kafka.ExpectRecord("orders", compattest.Match{Value: map[string]any{"id": 42}})
}

// withBilling runs the service during a step of the test, and waits for its end.
func withBilling(t *testing.T, addresses []string, step func()) {
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error)
	go func() { ended <- runBilling(ctx, addresses) }()
	defer func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}()
	step()
}

func TestCommitFollowsTheInvoice(t *testing.T) {
	kafka := compattest.Start(t)
	kafka.CreateTopic(compattest.Topic{Name: "invoices"})
	refusal := kafka.AddFault(compattest.Fault{API: "Produce", Topic: "invoices", Answer: "TOPIC_AUTHORIZATION_FAILED"})
	kafka.Send("orders", compattest.Message{Value: "42"})

	withBilling(t, kafka.Addresses, func() { kafka.ExpectHits(refusal, 1) })
	if offset, _ := kafka.Committed("billing", "orders", 0); offset > 0 {
		t.Fatal("committed without an invoice")
	}

	kafka.RemoveFault(refusal)
	withBilling(t, kafka.Addresses, func() { kafka.ExpectCaughtUp("billing", "orders") })
	kafka.ExpectRecord("invoices", compattest.Match{Value: "42"})
}

func TestCancelledOrderGetsNoInvoice(t *testing.T) {
	kafka := compattest.Start(t)
	kafka.Send("orders", compattest.Message{Value: "cancelled"})
	kafka.Send("orders", compattest.Message{Value: "paid"})

	withBilling(t, kafka.Addresses, func() { kafka.ExpectRecord("invoices", compattest.Match{Value: "paid"}) })
	kafka.ExpectCount("invoices", 1)
}
