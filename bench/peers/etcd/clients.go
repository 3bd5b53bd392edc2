package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"os"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// Puts load on a member over gRPC, with one connection for each caller. It takes the command
// `{"cmd":"load","op":"get","conc":64,"secs":1,"size":256}`, whose `op` may also be `put`.
func serveAsClients(target string) {
	var clients []pb.KVClient
	emit(map[string]any{"ev": "up"})
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var c command
		must(json.Unmarshal(lines.Bytes(), &c))
		if c.Cmd == "stop" {
			return
		}
		for len(clients) < c.Conc {
			connection, err := grpc.NewClient(target, grpc.WithTransportCredentials(insecure.NewCredentials()))
			must(err)
			clients = append(clients, pb.NewKVClient(connection))
		}
		data := make([]byte, c.Size)
		emit(load(c, func(caller int, key uint64) (err error) {
			name := fmt.Appendf(nil, "k%06d", key%keyCount)
			if c.Op == "put" {
				_, err = clients[caller].Put(context.Background(), &pb.PutRequest{Key: name, Value: data})
			} else {
				_, err = clients[caller].Range(context.Background(), &pb.RangeRequest{Key: name})
			}
			return err
		}))
	}
}
