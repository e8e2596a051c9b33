// Package guide is the application of the guide's test.
package guide

import (
	"fmt"
	"os"

	"github.com/Shopify/sarama"
)

func publishOrder(addresses []string, id int) {
	config := sarama.NewConfig()
	config.Version = sarama.V2_1_0_0
	config.Producer.Return.Successes = true
	if os.Getenv("BROKEN") != "" {
		config.Producer.Retry.Max = 0
	}
	producer, err := sarama.NewSyncProducer(addresses, config)
	if err != nil {
		panic(err)
	}
	defer producer.Close()
	order := sarama.StringEncoder(fmt.Sprintf(`{"id":%d}`, id))
	// The error is ignored, so that only the test's assertion can notice a lost order.
	_, _, _ = producer.SendMessage(&sarama.ProducerMessage{Topic: "orders", Value: order})
}
