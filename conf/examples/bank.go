// Appends to a log, follows it, and submits a command to Bank.java, over the connection of etcd's own client.
// docs/guides/go-and-python.md shows how to run it.
package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"log"
	"time"

	cairnv1 "example/cairn/v1"

	clientv3 "go.etcd.io/etcd/client/v3"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	etcd := must(clientv3.New(clientv3.Config{Endpoints: []string{"127.0.0.1:2379", "127.0.0.1:22379", "127.0.0.1:32379"}}))
	defer etcd.Close()
	logs := cairnv1.NewLogClient(etcd.ActiveConnection())
	machine := cairnv1.NewMachineClient(etcd.ActiveConnection())

	must(etcd.Put(ctx, "language", "Go"))

	// With the same idempotency key, a write is safe to repeat after any error.
	records := [][]byte{[]byte("hello from Go")}
	appended := must(logs.Append(ctx, &cairnv1.AppendRequest{Log: "greetings", Records: records, IdempotencyKey: rand.Text()}))
	fmt.Println("appended at position", appended.Position)

	pages := must(logs.Follow(ctx))
	start := &cairnv1.ReadRequest{
		Logs:  &cairnv1.ReadRequest_Log{Log: "greetings"},
		Start: &cairnv1.ReadRequest_After{After: appended.GetSequence() - 1},
	}
	if err := pages.Send(&cairnv1.FollowRequest{Action: &cairnv1.FollowRequest_Create{Create: start}}); err != nil {
		log.Fatal(err)
	}
	page := must(pages.Recv())
	for len(page.Records) == 0 {
		page = must(pages.Recv())
	}
	fmt.Printf("followed: %s\n", page.Records[0].Value)

	deposit := []byte(`{"Deposit": {"account": "go", "amount": 10}}`)
	response := must(machine.Submit(ctx, &cairnv1.SubmitRequest{Command: deposit, IdempotencyKey: rand.Text()}))
	fmt.Printf("submitted: %s\n", response.Result)
}
