#!/usr/bin/env bash
# etcd 3.7.4: Campaign reports success to a candidate whose lease expired while it was waiting.
#
# A candidate is a key with a lease. Campaign puts the key and waits until all older candidates are deleted, but does
# not check that its own key still exists. If the lease expires meanwhile, for example during a partition, the key is
# deleted and Campaign keeps waiting. When the leader resigns, Campaign returns success although the election has no
# leader. Another candidate can then win immediately, which results in two leaders.
#
# The program below runs an embedded etcd with a leader and a second candidate whose 2 s lease is never renewed:
#   campaign of the candidate without a lease: won
#   leader of the election: none
#   campaign of a third candidate: won
# Workaround: check the candidate's key in every transaction that requires leadership, and cancel Campaign when
# Session.Done() closes.
#
# Needs Go 1.26 or newer and a minute or two. Exits with 0 if the behavior is reproduced.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

cat >main.go <<'GO'
package main

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/server/v3/embed"
)

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	client, stop := start(os.Args[1])
	defer stop()

	leading := session(client)
	first := concurrency.NewElection(leading, "boss")
	check(first.Campaign(ctx, "first"))

	silent := session(client)
	silent.Orphan() // Nobody renews its lease from here on.
	second := concurrency.NewElection(silent, "boss")
	won := make(chan error)
	go func() { won <- second.Campaign(ctx, "second") }()
	for leaseLives(ctx, client, silent.Lease()) {
		time.Sleep(100 * time.Millisecond)
	}
	check(first.Resign(ctx))

	fmt.Println("campaign of the candidate without a lease:", outcome(<-won))
	leader, err := second.Leader(ctx)
	if errors.Is(err, concurrency.ErrElectionNoLeader) {
		fmt.Println("leader of the election: none")
	} else {
		check(err)
		fmt.Println("leader of the election:", string(leader.Kvs[0].Value))
	}
	third := concurrency.NewElection(session(client), "boss")
	fmt.Println("campaign of a third candidate:", outcome(third.Campaign(ctx, "third")))
}

func start(folder string) (*clientv3.Client, func()) {
	config := embed.NewConfig()
	config.Dir = folder
	config.LogLevel = "panic"
	anyPort := []url.URL{{Scheme: "http", Host: "127.0.0.1:0"}}
	config.ListenClientUrls, config.ListenPeerUrls = anyPort, anyPort
	server, err := embed.StartEtcd(config)
	check(err)
	<-server.Server.ReadyNotify()
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{server.Clients[0].Addr().String()}})
	check(err)
	return client, func() { client.Close(); server.Close() }
}

func session(client *clientv3.Client) *concurrency.Session {
	s, err := concurrency.NewSession(client, concurrency.WithTTL(2))
	check(err)
	return s
}

func leaseLives(ctx context.Context, client *clientv3.Client, lease clientv3.LeaseID) bool {
	left, err := client.TimeToLive(ctx, lease)
	check(err)
	return left.TTL >= 0
}

func outcome(err error) string {
	if err == nil {
		return "won"
	}
	return err.Error()
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
GO

go mod init example.org/campaign 2>/dev/null
go get go.etcd.io/etcd/server/v3@v3.7.4 go.etcd.io/etcd/client/v3@v3.7.4 2>/dev/null
go build -o campaign .
timeout 60 ./campaign "$folder/data" | tee answers

diff answers - <<'TXT' || { echo "etcd 3.7.4 behaves differently now" >&2; exit 1; }
campaign of the candidate without a lease: won
leader of the election: none
campaign of a third candidate: won
TXT
