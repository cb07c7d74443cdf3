#!/usr/bin/env bash
# etcd's Go client 3.7.4: a Put is retried if the server returns DEADLINE_EXCEEDED, but not if it returns UNAVAILABLE.
#
# gRPC's convention is the reverse: UNAVAILABLE may be retried, and after DEADLINE_EXCEEDED a write may have been
# applied. The client is meant to send writes at most once. However, it treats DEADLINE_EXCEEDED as the timeout of a
# single attempt, and retries while the caller's context is active. If an etcd-compatible server or proxy reports its
# own timeouts with this code, a Put can be applied twice.
#
# The program below serves Put, fails the first request with a code, and counts the requests of one call:
#   Unavailable: sent 1 time(s), the caller sees an error: true
#   DeadlineExceeded: sent 2 time(s), the caller sees an error: false
# Workaround: return DEADLINE_EXCEEDED only for writes that definitely had no effect.
#
# Needs Go 1.26 or newer and a minute. Exits with 0 if the behavior is reproduced.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

cat >main.go <<'GO'
package main

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

type failsOnce struct {
	pb.UnimplementedKVServer
	code codes.Code
	puts atomic.Int32
}

func (s *failsOnce) Put(context.Context, *pb.PutRequest) (*pb.PutResponse, error) {
	if s.puts.Add(1) == 1 {
		return nil, status.Error(s.code, "took too long")
	}
	return &pb.PutResponse{}, nil
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for _, code := range []codes.Code{codes.Unavailable, codes.DeadlineExceeded} {
		port, err := net.Listen("tcp", "127.0.0.1:0")
		check(err)
		server, keys := grpc.NewServer(), &failsOnce{code: code}
		pb.RegisterKVServer(server, keys)
		go server.Serve(port)
		client, err := clientv3.New(clientv3.Config{Endpoints: []string{port.Addr().String()}})
		check(err)
		_, err = client.Put(ctx, "key", "value")
		fmt.Printf("%v: sent %d time(s), the caller sees an error: %v\n", code, keys.puts.Load(), err != nil)
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
GO

go mod init example.org/repeats 2>/dev/null
go get go.etcd.io/etcd/client/v3@v3.7.4 2>/dev/null
go build -o repeats .
./repeats 2>/dev/null | tee answers

diff answers - <<'TXT' || { echo "etcd's client 3.7.4 behaves differently now" >&2; exit 1; }
Unavailable: sent 1 time(s), the caller sees an error: true
DeadlineExceeded: sent 2 time(s), the caller sees an error: false
TXT
