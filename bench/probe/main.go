// Watches a cluster from one of its nodes, through the node's own local proxy, and says when things become true.
//
//	probe ENDPOINT FOLDER NODES ENDPOINTS
//
// FOLDER has ca.crt, client.crt and client.key. NODES is "NAME=ADDRESS,...": all nodes are well when each is Ready and
// has that InternalIP. ENDPOINTS is "ADDRESS,...": default/kubernetes is clean when it has these and no other. Standard
// output: one line a change, "SECONDS-SINCE-1970 WORD", and at the end (a line on standard input, or its end)
// "requests SENT FAILED LONGEST-SILENCE-MS" of a stream of 30 requests a second: ten with a new connection, ten reads and
// ten writes on kept ones; "watch LONGEST-SILENCE-MS" of a watch on what is written; and "new SENT FAILED
// LONGEST-SILENCE-MS" of the requests with a new connection alone. PROBE_INTERVAL changes the 100ms between two requests
// of the same kind. PROBE_TIMEOUT extends the timeout of 3s, and "slow COUNT" then counts the successes that took longer.
package main

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sort"
	"strconv"
	"strings"
	"sync"
	"time"
)

func main() {
	endpoint, folder := os.Args[1], os.Args[2]
	nodes := map[string]string{}
	for _, pair := range strings.Split(os.Args[3], ",") {
		name, address, _ := strings.Cut(pair, "=")
		nodes[name] = address
	}
	masters := strings.Split(os.Args[4], ",")
	sort.Strings(masters)
	certificate, err := tls.LoadX509KeyPair(filepath.Join(folder, "client.crt"), filepath.Join(folder, "client.key"))
	check(err)
	ca, err := os.ReadFile(filepath.Join(folder, "ca.crt"))
	check(err)
	const limit = 3 * time.Second
	interval, timeout := setting("PROBE_INTERVAL", 100*time.Millisecond), setting("PROBE_TIMEOUT", limit)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	client := func(kept bool) *http.Client {
		return &http.Client{
			Timeout: timeout,
			Transport: &http.Transport{
				TLSClientConfig:   &tls.Config{ServerName: "kubernetes", RootCAs: roots, Certificates: []tls.Certificate{certificate}},
				DisableKeepAlives: !kept,
				ForceAttemptHTTP2: kept,
				DialContext:       (&net.Dialer{Timeout: 3 * time.Second}).DialContext,
			},
		}
	}
	ctx, stop := context.WithCancel(context.Background())
	var group sync.WaitGroup
	var mutex sync.Mutex
	sent, failed, slow, silence := 0, 0, 0, time.Duration(0)
	newSent, newFailed, newSilence := 0, 0, time.Duration(0)
	stream := func(kept bool, method string, next func() (path, body string)) {
		defer group.Done()
		c := client(kept)
		last := time.Now()
		ticker := time.NewTicker(interval)
		var requests sync.WaitGroup
		for ctx.Err() == nil {
			<-ticker.C
			requests.Add(1)
			path, body := next()
			go func() {
				defer requests.Done()
				start := time.Now()
				status, answer := ask(c, method, endpoint+path, body)
				mutex.Lock()
				defer mutex.Unlock()
				sent++
				if !kept {
					newSent++
					newSilence = max(newSilence, time.Since(last))
					if status != 200 {
						newFailed++
					}
				}
				if status == 200 {
					if time.Since(start) > limit {
						slow++
					}
					silence = max(silence, time.Since(last))
					last = time.Now()
				} else {
					failed++
					fmt.Fprintf(os.Stderr, "%.3f %s kept=%v: %d %.300s\n", seconds(), method, kept, status, answer)
				}
			}()
		}
		requests.Wait()
	}
	// one after the other, so that no write waits for another: on one object late ones would hold each other up for ever
	const objects = 50
	const written = "/api/v1/namespaces/default/configmaps"
	for n := range objects {
		status, _ := ask(client(true), "POST", endpoint+written, fmt.Sprintf(`{"metadata":{"name":"probe-%d"}}`, n))
		if status != 201 && status != 409 {
			check(fmt.Errorf("ConfigMap probe-%d cannot be made: status %d", n, status))
		}
	}
	group.Add(4)
	read := func() (string, string) { return "/api/v1/namespaces/default", "" }
	go stream(false, "GET", read)
	go stream(true, "GET", read)
	writes := 0
	go stream(true, "PATCH", func() (string, string) {
		writes++
		return fmt.Sprintf("%s/probe-%d", written, writes%objects), fmt.Sprintf(`{"data":{"at":"%d"}}`, time.Now().UnixNano())
	})
	unseen := time.Duration(0)
	go func() {
		defer group.Done()
		c := client(true)
		c.Timeout = 0
		last := time.Now()
		for ctx.Err() == nil {
			request, err := http.NewRequestWithContext(ctx, "GET", endpoint+written+"?watch=1", nil)
			check(err)
			response, err := c.Do(request)
			if err != nil {
				time.Sleep(100 * time.Millisecond)
				continue
			}
			events := json.NewDecoder(response.Body)
			for events.Decode(&struct{}{}) == nil {
				unseen = max(unseen, time.Since(last))
				last = time.Now()
			}
			response.Body.Close()
		}
	}()
	go func() {
		c := client(false)
		known := map[string]bool{}
		tell := func(word string, now bool) {
			if known[word] != now {
				known[word] = now
				if now {
					fmt.Printf("%.3f %s\n", seconds(), word)
				} else {
					fmt.Printf("%.3f not-%s\n", seconds(), word)
				}
			}
		}
		for ctx.Err() == nil {
			status, answer := ask(c, "GET", endpoint+"/api/v1/nodes", "")
			tell("answers", status == 200)
			if status == 200 {
				tell("nodes-ready", ready(answer, nodes))
				status, answer = ask(c, "GET", endpoint+"/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?labelSelector=kubernetes.io/service-name%3Dkubernetes", "")
				if status == 200 {
					tell("endpoints-clean", strings.Join(addresses(answer), ",") == strings.Join(masters, ","))
				}
			}
			time.Sleep(interval)
		}
	}()
	bufio.NewReader(os.Stdin).ReadString('\n')
	stop()
	group.Wait()
	fmt.Printf("requests %d %d %d\nwatch %d\n", sent, failed, silence.Milliseconds(), unseen.Milliseconds())
	fmt.Printf("new %d %d %d\n", newSent, newFailed, newSilence.Milliseconds())
	fmt.Printf("slow %d\n", slow)
}

func setting(variable string, fallback time.Duration) time.Duration {
	if os.Getenv(variable) == "" {
		return fallback
	}
	value, err := time.ParseDuration(os.Getenv(variable))
	check(err)
	return value
}

// Asks again where the answer says when, as client-go and kubectl do: a request on a kept connection may come in the instant in
// which an apiserver ends.
func ask(c *http.Client, method, url, body string) (int, []byte) {
	for tries := 1; ; tries++ {
		status, answer, wait := askOnce(c, method, url, body)
		if wait == 0 || tries > 10 {
			return status, answer
		}
		time.Sleep(wait)
	}
}

// The last result: how long to wait before the next try; 0 where there is to be none.
func askOnce(c *http.Client, method, url, body string) (int, []byte, time.Duration) {
	request, err := http.NewRequest(method, url, bytes.NewBufferString(body))
	check(err)
	if method == "PATCH" {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	} else if method == "POST" {
		request.Header.Set("Content-Type", "application/json")
	}
	response, err := c.Do(request)
	if err != nil {
		return 0, []byte(err.Error()), 0
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, []byte(err.Error()), 0
	}
	wait := time.Duration(0)
	if response.StatusCode == 429 || response.StatusCode >= 500 {
		seconds, _ := strconv.Atoi(response.Header.Get("Retry-After"))
		wait = time.Duration(seconds) * time.Second
	}
	return response.StatusCode, answer, wait
}

func ready(answer []byte, wanted map[string]string) bool {
	var list struct {
		Items []struct {
			Metadata struct{ Name string }
			Status   struct {
				Conditions []struct{ Type, Status string }
				Addresses  []struct{ Type, Address string }
			}
		}
	}
	if json.Unmarshal(answer, &list) != nil {
		return false
	}
	well := 0
	for _, node := range list.Items {
		fits, up := false, false
		for _, address := range node.Status.Addresses {
			fits = fits || address.Type == "InternalIP" && address.Address == wanted[node.Metadata.Name]
		}
		for _, condition := range node.Status.Conditions {
			up = up || condition.Type == "Ready" && condition.Status == "True"
		}
		if fits && up {
			well++
		}
	}
	return well == len(wanted)
}

func addresses(answer []byte) []string {
	var list struct {
		Items []struct {
			Endpoints []struct{ Addresses []string }
		}
	}
	found := []string{}
	if json.Unmarshal(answer, &list) == nil {
		for _, slice := range list.Items {
			for _, endpoint := range slice.Endpoints {
				found = append(found, endpoint.Addresses...)
			}
		}
	}
	sort.Strings(found)
	return found
}

func seconds() float64 { return float64(time.Now().UnixMilli()) / 1000 }

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
