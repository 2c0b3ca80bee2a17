module mainstay.dev/e2e/load

go 1.27
