#!/usr/bin/env bash
# etcd 3.7.4: HashKV at a compaction revision returns a different result after a restart, although the data is the same.
#
# During a compaction, etcd hashes the history that it is about to delete, and caches the last ten such hashes in
# memory. HashKV consults this cache before it checks whether the revision still exists. A restarted member may
# therefore report a different hash than another healthy member, or reject a revision that the other member accepts.
#
# The program below runs an embedded etcd, writes one key six times, and compacts at revisions 3 and 5:
#   before the restart, revision 3: hashed, compact revision -1
#   before the restart, revision 5: hashed, compact revision 3
#   after the restart, revision 3: etcdserver: mvcc: required revision has been compacted
#   after the restart, revision 5: hashed, compact revision 5
#   same hash at revision 5: false
# Workaround: compare hashes only if the responses have the same compact revision, or request a revision after the last
# compaction.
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

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
)

var ctx = context.Background()

func main() {
	client, stop := start(os.Args[1])
	for i := range 6 {
		_, err := client.Put(ctx, "key", fmt.Sprint(i))
		check(err)
	}
	for _, revision := range []int64{3, 5} {
		_, err := client.Compact(ctx, revision, clientv3.WithCompactPhysical())
		check(err)
	}
	hash(client, "before", 3)
	before := hash(client, "before", 5)
	stop()

	client, stop = start(os.Args[1])
	defer stop()
	hash(client, "after", 3)
	fmt.Println("same hash at revision 5:", hash(client, "after", 5) == before)
}

func hash(client *clientv3.Client, when string, revision int64) uint32 {
	fmt.Printf("%s the restart, revision %d: ", when, revision)
	answer, err := client.HashKV(ctx, client.Endpoints()[0], revision)
	if err != nil {
		fmt.Println(err)
		return 0
	}
	fmt.Println("hashed, compact revision", answer.CompactRevision)
	return answer.Hash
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

func check(err error) {
	if err != nil {
		panic(err)
	}
}
GO

go mod init example.org/hashkv 2>/dev/null
go get go.etcd.io/etcd/server/v3@v3.7.4 go.etcd.io/etcd/client/v3@v3.7.4 2>/dev/null
go build -o hashkv .
timeout 60 ./hashkv "$folder/data" | tee answers

diff answers - <<'TXT' || { echo "etcd 3.7.4 behaves differently now" >&2; exit 1; }
before the restart, revision 3: hashed, compact revision -1
before the restart, revision 5: hashed, compact revision 3
after the restart, revision 3: etcdserver: mvcc: required revision has been compacted
after the restart, revision 5: hashed, compact revision 5
same hash at revision 5: false
TXT
