// Load sends requests to the API through this node's local proxy until /run/load/stop exists, and then creates
// /run/load/done. Each request uses a new TLS connection with the client certificate or token in
// /run/load/kubeconfig, and is not retried. /run/load/tally gets one line for each.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"flag"
	"io"
	"log"
	"net/http"
	"os"
	"regexp"
	"sync"
	"time"
)

const (
	maxRequests = 20000
	// The load slows down when responses do. Otherwise waiting requests would overload a slow machine further.
	maxPending = 10
	timeout    = 10 * time.Second
)

type kubeconfig string

func (k kubeconfig) value(key string) string {
	if match := regexp.MustCompile(`(?m)^ *` + key + `: (.*)$`).FindStringSubmatch(string(k)); match != nil {
		return match[1]
	}
	return ""
}

func (k kubeconfig) data(key string) []byte {
	return must(base64.StdEncoding.DecodeString(k.value(key + "-data")))
}

func main() {
	rate := flag.Int("rate", 10, "requests per second")
	flag.Parse()
	send := sender(kubeconfig(must(os.ReadFile("/run/load/kubeconfig"))))
	tally := log.New(must(os.Create("/run/load/tally")), "", 0)
	ticks := time.Tick(time.Second / time.Duration(*rate))
	pending := make(chan struct{}, maxPending)
	var requests sync.WaitGroup
	for number := range maxRequests {
		if _, err := os.Stat("/run/load/stop"); err == nil {
			break
		}
		pending <- struct{}{}
		requests.Go(func() {
			if err := send(); err != nil {
				tally.Println("failed", number, time.Now().Format(time.TimeOnly), err)
			} else {
				tally.Println("ok")
			}
			<-pending
		})
		<-ticks
	}
	requests.Wait()
	must(os.Create("/run/load/done"))
}

// sender returns a function that sends one request.
func sender(config kubeconfig) func() error {
	settings := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "localhost", CurvePreferences: []tls.CurveID{tls.X25519}}
	settings.RootCAs.AppendCertsFromPEM(config.data("certificate-authority"))
	request := must(http.NewRequest(http.MethodGet, config.value("server")+"/api/v1/namespaces/default", nil))
	if token := config.value("token"); token != "" {
		// Every authenticated user may read this path, and no anonymous one.
		request.URL.Path = "/api"
		request.Header.Set("Authorization", "Bearer "+token)
	} else {
		settings.Certificates = []tls.Certificate{must(tls.X509KeyPair(config.data("client-certificate"), config.data("client-key")))}
	}
	// Go only retries on a reused connection.
	client := &http.Client{Timeout: timeout, Transport: &http.Transport{TLSClientConfig: settings, DisableKeepAlives: true}}
	return func() error {
		response, err := client.Do(request.Clone(request.Context()))
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return errors.New(response.Status)
		}
		_, err = io.Copy(io.Discard, response.Body)
		return err
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
