// Both ends of the traffic that the bench "traffic" sends through proxies.
//
// The one argument is JSON. Without "job" the program is the service, and listens at "plain" and at "tls". With a
// job it is the caller: it works for "secs", and prints the bytes or connections that went through for each second
// of CPU time of the process "pid".
package main

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"path/filepath"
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
	Pid         int
}

// The size of a request or a response. The caller waits for each, so that few bytes are on their way at the end.
const messageBytes = 1 << 20

var zeros = make([]byte, messageBytes)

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

// The first byte of a request is the first letter of its job.
func answer(connection net.Conn) {
	defer connection.Close()
	for job := make([]byte, 1); ; {
		if _, err := connection.Read(job); err != nil {
			return
		}
		in, out := sizesOf(job[0])
		receive(connection, in)
		connection.Write(zeros[:out])
	}
}

// The bytes of a request after its first one, and those of its response.
func sizesOf(job byte) (request, response int) {
	switch job {
	case 'g':
		return 0, messageBytes
	case 'p':
		return messageBytes, 1
	}
	return 0, 1
}

func receive(connection net.Conn, count int) {
	_, err := io.CopyN(io.Discard, connection, int64(count))
	check(err)
}

func ask(connection net.Conn, job byte) int64 {
	out, in := sizesOf(job)
	_, err := connection.Write([]byte{job})
	check(err)
	_, err = connection.Write(zeros[:out])
	check(err)
	receive(connection, in)
	return int64(in + out)
}

// Opens a connection, and proves it by a request of one byte.
func open(given settings, config *tls.Config) net.Conn {
	connection, err := net.Dial("tcp", given.Address)
	check(err)
	if given.ServerName != "" {
		connection = tls.Client(connection, config)
	}
	ask(connection, 'c')
	return connection
}

func call(given settings, config *tls.Config) {
	// The connections that move bytes are opened before the measurement begins.
	steps := make([]func() int64, given.Connections)
	for at := range steps {
		steps[at] = func() int64 { open(given, config).Close(); return 1 }
		if given.Job != "connect" {
			connection := open(given, config)
			defer connection.Close()
			steps[at] = func() int64 { return ask(connection, given.Job[0]) }
		}
	}
	var count atomic.Int64
	var callers sync.WaitGroup
	before := cpuSeconds(given.Pid)
	end := time.Now().Add(time.Duration(given.Secs * float64(time.Second)))
	for _, step := range steps {
		callers.Add(1)
		go func() {
			defer callers.Done()
			for time.Now().Before(end) {
				count.Add(step())
			}
		}()
	}
	callers.Wait()
	fmt.Println(float64(count.Load()) / (cpuSeconds(given.Pid) - before))
}

// The CPU time of all threads of a process. The scheduler's own count is exact, unlike the ticks of "stat".
func cpuSeconds(pid int) (seconds float64) {
	paths, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid))
	check(err)
	for _, path := range paths {
		text, err := os.ReadFile(path)
		check(err)
		var nanoseconds float64
		fmt.Sscan(string(text), &nanoseconds)
		seconds += nanoseconds / 1e9
	}
	return seconds
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
