// Package resets runs a sarama service through many tests on one cluster.
package resets

import (
	"context"
	"os"
	"strconv"
	"testing"
	"time"

	"compat.example/compattest"
	"github.com/Shopify/sarama"
)

type service struct {
	values chan string
	// Each session passes the function that ends it.
	sessions chan context.CancelFunc
	end      context.CancelFunc
}

func (s *service) Setup(sarama.ConsumerGroupSession) error {
	s.sessions <- s.end
	return nil
}

func (s *service) Cleanup(sarama.ConsumerGroupSession) error { return nil }

// ConsumeClaim does not commit a test's last record, so that the reset leaves the commit below the new start.
func (s *service) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		session.MarkOffset(message.Topic, message.Partition, message.Offset, "")
		s.values <- string(message.Value)
	}
	return nil
}

func (s *service) run(group sarama.ConsumerGroup) {
	for err := error(nil); err != sarama.ErrClosedConsumerGroup; {
		var session context.Context
		session, s.end = context.WithCancel(context.Background())
		err = group.Consume(session, []string{"orders"}, s)
	}
}

func take[T any](t *testing.T, channel chan T, what string) (value T) {
	t.Helper()
	select {
	case value = <-channel:
	case <-time.After(30 * time.Second):
		t.Fatalf("%s did not arrive", what)
	}
	return value
}

func TestRunningConsumerGetsTheFirstRecordAfterEachReset(t *testing.T) {
	resets, err := strconv.Atoi(os.Getenv("COMPAT_RESETS"))
	if err != nil {
		t.Fatal(err)
	}
	kafka := compattest.StartWith(t, compattest.Options{WarningsAsErrors: true})
	kafka.Send("orders", compattest.Message{Value: "before the service"})
	config := sarama.NewConfig()
	config.Version = sarama.V2_1_0_0
	config.Consumer.MaxWaitTime = 100 * time.Millisecond
	group, err := sarama.NewConsumerGroup(kafka.Addresses, "billing", config)
	if err != nil {
		t.Fatal(err)
	}
	defer group.Close()
	billing := &service{values: make(chan string, resets), sessions: make(chan context.CancelFunc, resets)}
	go billing.run(group)
	endSession := take(t, billing.sessions, "the first session")
	kafka.ExpectBalanced("billing", 1)

	for round := 0; round < resets; round++ {
		kafka.Reset()
		if round%2 == 1 {
			endSession()
			endSession = take(t, billing.sessions, "a new session")
		}
		sent := "record " + strconv.Itoa(round)
		kafka.Send("orders", compattest.Message{Value: sent})
		if got := take(t, billing.values, sent); got != sent {
			t.Fatalf("got %s instead of %s", got, sent)
		}
	}
	endSession()
}
