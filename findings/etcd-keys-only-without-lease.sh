#!/usr/bin/env bash
# etcd 3.7.4: Get with WithKeysOnly reports that no key has a lease, unless the response is sorted by value.
#
# Up to 3.6, such a response omitted only the values. 3.7 builds it from the in-memory index, which has no lease IDs,
# and reads the stored keys only to sort by value. An application that searches for keys without a lease, for example to
# delete them, now silently matches every key (known upstream: https://github.com/etcd-io/etcd/issues/22209).
#
# The program below runs an embedded etcd and puts one key with a lease:
#   whole key: has a lease
#   key only: has no lease
#   key only, sorted by value: has a lease
# Workaround: omit WithKeysOnly where the lease matters, or list the lease's keys with TimeToLive and WithAttachedKeys.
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
	"fmt"
	"net/url"
	"os"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
)

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	config := embed.NewConfig()
	config.Dir = os.Args[1]
	config.LogLevel = "panic"
	anyPort := []url.URL{{Scheme: "http", Host: "127.0.0.1:0"}}
	config.ListenClientUrls, config.ListenPeerUrls = anyPort, anyPort
	server, err := embed.StartEtcd(config)
	check(err)
	defer server.Close()
	<-server.Server.ReadyNotify()
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{server.Clients[0].Addr().String()}})
	check(err)
	defer client.Close()

	lease, err := client.Grant(ctx, 60)
	check(err)
	_, err = client.Put(ctx, "service", "address", clientv3.WithLease(lease.ID))
	check(err)
	byValue := clientv3.WithSort(clientv3.SortByValue, clientv3.SortAscend)
	tell(ctx, client, "whole key")
	tell(ctx, client, "key only", clientv3.WithKeysOnly())
	tell(ctx, client, "key only, sorted by value", clientv3.WithKeysOnly(), byValue)
}

func tell(ctx context.Context, client *clientv3.Client, what string, options ...clientv3.OpOption) {
	answer, err := client.Get(ctx, "service", options...)
	check(err)
	if answer.Kvs[0].Lease == 0 {
		fmt.Println(what + ": has no lease")
	} else {
		fmt.Println(what + ": has a lease")
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
GO

go mod init example.org/keys 2>/dev/null
go get go.etcd.io/etcd/server/v3@v3.7.4 go.etcd.io/etcd/client/v3@v3.7.4 2>/dev/null
go build -o keys .
timeout 60 ./keys "$folder/data" | tee answers

diff answers - <<'TXT' || { echo "etcd 3.7.4 behaves differently now" >&2; exit 1; }
whole key: has a lease
key only: has no lease
key only, sorted by value: has a lease
TXT
