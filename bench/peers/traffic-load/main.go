// Both ends of the traffic that the bench "traffic" sends through proxies.
//
// The one argument is JSON. Without "job" the program is the service, and listens at "plain" and at "tls". With a
// job it is the caller: it works for "secs" and prints the bytes or connections that went through.
package main

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

type settings struct {
	// The file with the certificate and its key.
	Certificate string
	Plain, TLS  string
	// "get" and "put" move bytes from and to the service; "connect" opens connections that ask one byte each.
	Job, Address string
	// The name in the TLS hello; empty: no TLS.
	ServerName  string
	Connections int
	Secs        float64
}

const blockBytes = 64 << 10

func main() {
	var given settings
	check(json.Unmarshal([]byte(os.Args[1]), &given))
	certificate, err := tls.LoadX509KeyPair(given.Certificate, given.Certificate)
	check(err)
	// Only the proxies are measured, so these ends verify nothing. One curve keeps all handshakes alike.
	config := &tls.Config{
		Certificates: []tls.Certificate{certificate}, ServerName: given.ServerName, InsecureSkipVerify: true,
		ClientAuth: tls.RequireAnyClientCert, CurvePreferences: []tls.CurveID{tls.X25519}, SessionTicketsDisabled: true,
	}
	if given.Job != "" {
		call(given, config)
		return
	}
	go serve(net.Listen("tcp", given.Plain))
	serve(tls.Listen("tcp", given.TLS, config))
}

func serve(listener net.Listener, err error) {
	check(err)
	for {
		connection, err := listener.Accept()
		check(err)
		go answer(connection)
	}
}

// The first byte of a connection is the first letter of its job.
func answer(connection net.Conn) {
	defer connection.Close()
	job := make([]byte, 1)
	if _, err := connection.Read(job); err != nil {
		return
	}
	switch job[0] {
	case 'g':
		var isOver atomic.Bool
		go func() {
			connection.Read(job)
			isOver.Store(true)
		}()
		send(connection, isOver.Load)
	case 'p':
		receive(connection)
		connection.Write(job)
	default:
		connection.Write(job)
		connection.Read(job)
	}
}

func send(connection net.Conn, isOver func() bool) (count int64) {
	for block := make([]byte, blockBytes); !isOver(); count += blockBytes {
		if _, err := connection.Write(block); err != nil {
			break
		}
	}
	return count
}

func receive(connection net.Conn) (count int64) {
	block := make([]byte, blockBytes)
	for {
		length, err := connection.Read(block)
		count += int64(length)
		if err != nil {
			return count
		}
	}
}

func call(given settings, config *tls.Config) {
	var count atomic.Int64
	var callers sync.WaitGroup
	end := time.Now().Add(time.Duration(given.Secs * float64(time.Second)))
	for range given.Connections {
		callers.Add(1)
		go func() {
			defer callers.Done()
			for time.Now().Before(end) {
				count.Add(callOnce(given, config, end))
			}
		}()
	}
	callers.Wait()
	fmt.Println(count.Load())
}

func callOnce(given settings, config *tls.Config, end time.Time) int64 {
	connection, err := net.Dial("tcp", given.Address)
	check(err)
	if given.ServerName != "" {
		connection = tls.Client(connection, config)
	}
	defer connection.Close()
	_, err = connection.Write([]byte{given.Job[0]})
	check(err)
	count := int64(1)
	switch given.Job {
	case "get":
		// The second byte stops the service. The caller reads to the end, so it counts all that the proxy has moved.
		time.AfterFunc(time.Until(end), func() { connection.Write([]byte{0}) })
		return receive(connection)
	case "put":
		count = send(connection, func() bool { return time.Now().After(end) })
		// The service answers when it has everything, so every counted byte has passed the proxy.
		check(connection.(interface{ CloseWrite() error }).CloseWrite())
	}
	_, err = io.ReadFull(connection, make([]byte, 1))
	check(err)
	return count
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
