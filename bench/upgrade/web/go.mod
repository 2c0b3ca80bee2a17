module mainstay.dev/bench/web

go 1.27
