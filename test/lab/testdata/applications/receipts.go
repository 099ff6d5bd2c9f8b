// Command receipts copies invoices to receipts with Sarama. Its argument lists the brokers.
package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/IBM/sarama"
)

type copier struct{ sarama.SyncProducer }

func (copier) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (copier) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (c copier) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		if _, _, err := c.SendMessage(&sarama.ProducerMessage{Topic: "receipts", Key: sarama.ByteEncoder(m.Key), Value: sarama.ByteEncoder(m.Value)}); err != nil {
			return err
		}
		session.MarkMessage(m, "")
	}
	return nil
}

func main() {
	brokers, config := strings.Split(os.Args[1], ","), sarama.NewConfig()
	config.Consumer.Offsets.Initial, config.Consumer.IsolationLevel = sarama.OffsetOldest, sarama.ReadCommitted
	config.Producer.RequiredAcks, config.Producer.Return.Successes = sarama.WaitForAll, true
	producer, err := sarama.NewSyncProducer(brokers, config)
	if err != nil {
		log.Fatal(err)
	}
	group, err := sarama.NewConsumerGroup(brokers, "sarama", config)
	if err != nil {
		log.Fatal(err)
	}
	for range time.Tick(time.Second) { // each session lasts until a rebalance or an error
		log.Print("the session ended: ", group.Consume(context.Background(), []string{"invoices"}, copier{producer}))
	}
}
