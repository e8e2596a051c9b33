package orders

import (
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
