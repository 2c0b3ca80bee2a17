// A shop with one page, which stores its orders in the PostgreSQL database at $DATABASE_URL.
package main

import (
	"context"
	"fmt"
	"html"
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

const page = `<!doctype html>
<title>Shop</title>
<p>Hello, %s.</p>
<form method="post" action="/orders"><input name="item" aria-label="Item" required> <button>Order</button></form>
`

func main() {
	database, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL")+"?connect_timeout=3")
	if err != nil {
		log.Fatal(err)
	}
	// A query to a database on a dead server must not wait for TCP's own timeout.
	query := func(w http.ResponseWriter, r *http.Request, sql string, arguments ...any) {
		ctx, cancel := context.WithTimeout(r.Context(), 5*time.Second)
		defer cancel()
		var result string
		if err := database.QueryRow(ctx, sql, arguments...).Scan(&result); err != nil {
			log.Print(err)
			database.Reset()
			http.Error(w, "The database is unavailable. Try again.", http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, result)
	}

	http.HandleFunc("GET /{$}", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, page, html.EscapeString(r.Header.Get("X-Forwarded-For")))
	})
	http.HandleFunc("POST /orders", func(w http.ResponseWriter, r *http.Request) {
		item := r.FormValue("item")
		if item == "" || len(item) > 100 {
			http.Error(w, "An item has 1 to 100 characters.", http.StatusBadRequest)
			return
		}
		query(w, r, "INSERT INTO orders (item) VALUES ($1) RETURNING id::text", item)
	})
	http.HandleFunc("GET /orders", func(w http.ResponseWriter, r *http.Request) {
		query(w, r, "SELECT count(*) || ' orders' FROM orders")
	})

	server := &http.Server{Addr: ":8080", ReadTimeout: 10 * time.Second, IdleTimeout: 5 * time.Minute}
	go func() {
		if err := server.ListenAndServe(); err != http.ErrServerClosed {
			log.Fatal(err)
		}
	}()
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	<-stop
	if err := server.Shutdown(context.Background()); err != nil {
		log.Fatal(err)
	}
}
